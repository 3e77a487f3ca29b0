apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata: {name: site}
spec:
  inputs:
    bundle: {fromPromotion: {}} # the bundle that dev tested
    bucket: {fromReceipt: {unit: bucket, pointer: /outputs/name}}
    url: https://www.example.com
    runtimeConfig:
      api: https://api.example.com
  deletionPolicy: delete
