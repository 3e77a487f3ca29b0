apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata:
  name: app
spec:
  source:
    path: app
  terraform:
    backend:
      path: /STATE/app.tfstate
    variables:
      # The value comes from the Receipt of the other Unit. Until there is one, this Unit waits.
      api_url: {fromReceipt: {unit: infrastructure, pointer: /outputs/api_url}}
    observeOutputs: [greeting]
