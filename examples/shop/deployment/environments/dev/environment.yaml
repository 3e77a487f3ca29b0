apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: dev}
spec:
  parameters: {domain: dev.example.com}
  policy:
    reviewedPlan: require # deploy only what the pull request's plan showed
    destroy: data # delete data only with an approval
    equalInputs: carry
    services: named
    adoption: review
