# Builds the image and pushes it. It runs again only when a file of app/ changes.
apiVersion: unit.gitopsctr.io/v1
kind: OciImages
metadata:
  name: images
spec:
  source:
    path: app
  build:
    dockerfile: app/Dockerfile
    platform: linux/amd64
  publish:
    targets:
      web:
        type: registry
        repository: registry.example.com/acme/shop
