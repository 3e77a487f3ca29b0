apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: shared}
spec:
  policy:
    destroy: data
    services: named
    adoption: review
