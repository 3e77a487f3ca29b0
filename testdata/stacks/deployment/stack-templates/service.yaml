apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata:
  name: service
spec:
  parameters:
    - {name: host, type: string}
    # Paths of the Terraform states. A real project would use keys in a bucket.
    - {name: state, type: string}
    - {name: network-state, type: string}
  unitTemplates:
    network:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: network, inputs: ["**/*"]}
        terraform:
          backend: {path: {fromParameter: {name: network-state}}}
          variables: {host: {fromParameter: {name: host}}}
          observeOutputs: [url]
    app:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: app, inputs: ["**/*"]}
        terraform:
          backend: {path: {fromParameter: {name: state}}}
          variables: {url: {fromReceipt: {unit: network, pointer: /outputs/url}}}
          observeOutputs: [greeting]
