apiVersion: gitopsctr.io/v1
kind: Environment
metadata:
  name: dev
spec:
  changeGate: none
  policy:
    destroy: data
    services: independent
    adoption: review
    equalInputs: carry
