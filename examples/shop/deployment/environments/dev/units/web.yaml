apiVersion: unit.gitopsctr.io/v1
kind: ViteOciBundle
metadata: {name: web}
spec:
  source: {path: web}
  publish: {repository: registry.example.com/dev/web}
