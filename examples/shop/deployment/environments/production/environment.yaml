apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: production}
spec:
  parameters: {domain: example.com}
  promotion: {allowedSources: [dev]}
  policy:
    promote: proven # the files and the template that dev runs
    destroy: approve
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    equalInputs: carry
    reviewedPlan: deletions
    rollout: {logLines: 20}
