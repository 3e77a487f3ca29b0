apiVersion: gitopsctr.io/v1
kind: Environment
metadata:
  name: production
spec:
  changeGate: none
  promotion:
    allowedSources: [dev]
