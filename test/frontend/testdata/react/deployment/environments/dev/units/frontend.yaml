# Builds web/ and pushes what came out as a bundle. It runs again only when a file of web/ changes.
apiVersion: unit.gitopsctr.io/v1
kind: ViteOciBundle
metadata:
  name: frontend
spec:
  source:
    path: web
  build:
    nodeVersion: "26"
  publish:
    repository: registry.example.com/acme/frontend
