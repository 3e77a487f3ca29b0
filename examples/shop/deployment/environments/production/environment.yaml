apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: production}
spec:
  promotion: {allowedSources: [dev]}
  policy:
    changesBy: promotion
    equalInputs: carry
