apiVersion: unit.gitopsctr.io/v1
kind: OciImages
metadata: {name: image}
spec:
  copy: {fromPromotion: {artifact: containers, pointer: /images/api/uri}} # the digest that dev tested
  publish:
    targets:
      api: {type: registry, repository: registry.example.com/production/api}
