apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: production}
spec:
  parameters: {domain: example.com}
  promotion: {allowedSources: [dev]}
  policy:
    changesBy: promotion
    equalInputs: carry
