apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata: {name: site}
spec:
  inputs:
    bundle:
      fromArtifact: {unit: web, name: frontend, apiVersion: artifact.gitopsctr.io/v1, kind: FrontendBundle, pointer: /bundle/uri}
    bucket: {fromReceipt: {unit: bucket, pointer: /outputs/name}}
    url: https://www.dev.example.com
    runtimeConfig:
      api: https://api.dev.example.com
  deletionPolicy: delete
