apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: production}
spec:
  parameters: {domain: example.com}
  promotion: {allowedSources: [dev]}
  policy:
    promote: proven # the files and the template that dev runs
    promoteService: named
    destroy: approve
    equalInputs: carry
    services: independent
    adoption: review
