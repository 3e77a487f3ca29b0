apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: bucket}
spec:
  source: {path: infra/bucket}
  terraform:
    backend: {bucket: acme-state, key: production/bucket.tfstate}
    variables: {name: acme-shop-production}
    observeOutputs: [name]
