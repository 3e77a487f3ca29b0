apiVersion: gitopsctr.io/v1
kind: Stack
metadata: {name: shop}
spec:
  template: shop
  units: [db, migrate, image, api, bucket, site, smoke] # without web
  overrides: # deploy the image and the bundle that dev tested
    image: # with prepare, the Unit would otherwise build again
      source: null
      prepare: null
      build: null
      copy: {fromPromotion: {artifact: containers, pointer: /images/api/uri}}
    site:
      inputs: {bundle: {fromPromotion: {}}}
