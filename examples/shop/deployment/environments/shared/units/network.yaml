apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: network}
spec:
  source: {path: infra/network}
  terraform:
    backend: {bucket: acme-state, key: shared/network.tfstate}
    variables: {zones: [a, b]}
    observeOutputs: [subnet_ids]
