const get = async (url) => (await fetch(url)).json()

const { api } = await get('/runtime-config.json')
const { release, products } = await get(`${api}/products`)
for (const name of products) {
  document.querySelector('#products').appendChild(document.createElement('li')).textContent = name
}
document.querySelector('#release').textContent = `API ${release}`
