resources: [../base]
namespace: shop
namePrefix: dev-
labels: [{pairs: {app: web}, includeSelectors: true}]
images: [{name: web, newName: example.test/web, newTag: "1"}]
replicas: [{name: web, count: 2}]
