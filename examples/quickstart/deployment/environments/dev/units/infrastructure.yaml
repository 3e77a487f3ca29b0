apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata:
  name: infrastructure
spec:
  source:
    # The Unit runs when a commit changes a file in this directory.
    path: infrastructure
  terraform:
    backend:
      path: /STATE/infrastructure.tfstate
    variables:
      domain: dev.example.test
    # These outputs go into the Receipt, where other Units can read them.
    observeOutputs: [api_url]
