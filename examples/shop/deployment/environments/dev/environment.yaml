apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: dev}
spec:
  policy:
    reviewedPlan: require # deploy only what the pull request's plan showed
    equalInputs: carry
