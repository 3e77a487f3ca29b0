# Publishes the bundle that was promoted from dev, and no other. The rest is production's own.
apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata:
  name: site
spec:
  inputs:
    bundle:
      fromPromotion: {}
    bucket: acme-frontend-production
    distributionId: E000000000PROD
    url: https://www.example.com
    runtimeConfig:
      schema: 1
      apiBase: https://api.example.com
      auth:
        mode: cognito
        issuer: https://login.example.com
        clientId: frontend
