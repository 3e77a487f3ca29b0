# Publishes the bundle for dev.
apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata:
  name: site
spec:
  inputs:
    bundle:
      # Until the bundle has been pushed, this Unit waits.
      fromArtifact:
        unit: frontend
        name: frontend
        apiVersion: artifact.gitopsctr.io/v1
        kind: FrontendBundle
        pointer: /bundle/uri
    bucket: acme-frontend-dev
    distributionId: E0000000000DEV
    url: https://dev.example.com
    runtimeConfig:
      schema: 1
      apiBase: https://api.dev.example.com
      auth:
        mode: cognito
        issuer: https://login.dev.example.com
        clientId: frontend-dev
