apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata:
  name: infrastructure
spec:
  source:
    path: infrastructure
    # All that a run reads: code, values, lock file, version file, templates. A commit that changes other files does not run the Unit.
    inputs: ["**/*"]
  terraform:
    backend:
      path: /STATE/infrastructure.tfstate
    variables:
      domain: dev.example.test
    # These outputs go into the Receipt, where other Units can read them.
    observeOutputs: [api_url]
