apiVersion: gitopsctr.io/v1
kind: Environment
metadata:
  name: dev
spec:
  changeGate: none
  policy:
    destroy: data
    services: named
    adoption: review
    equalInputs: carry
