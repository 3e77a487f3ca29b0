import { createRoot } from 'react-dom/client'
import './main.css'

function Page({ config }) {
  return (
    <main>
      <h1>Shop</h1>
      <p>
        Talks to <code id="api">{config.apiBase}</code>, logs in at <code id="issuer">{config.auth?.issuer}</code>.
      </p>
    </main>
  )
}

// One bundle goes to every environment: what differs between them is read when the page starts.
const root = createRoot(document.getElementById('root'))
fetch('/runtime-config.json')
  .then((answer) => (answer.ok ? answer.json() : Promise.reject(new Error(`runtime-config.json: ${answer.status}`))))
  .then(
    (config) => root.render(<Page config={config} />),
    (error) => root.render(<p id="error">{error.message}</p>),
  )
