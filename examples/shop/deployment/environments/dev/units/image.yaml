apiVersion: unit.gitopsctr.io/v1
kind: OciImages
metadata: {name: image}
spec:
  source: {path: api}
  prepare: [CGO_ENABLED=0 go build -o api .]
  build: {context: api, dockerfile: api/Dockerfile, platform: linux/amd64}
  publish:
    targets:
      api: {type: registry, repository: registry.example.com/dev/api}
