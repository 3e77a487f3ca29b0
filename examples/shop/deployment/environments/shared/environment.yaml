apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: shared}
spec:
  policy:
    services: independent
    adoption: review
