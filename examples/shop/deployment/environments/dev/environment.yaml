apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: dev}
spec:
  stacks: [shop]
  parameters:
    domain: dev.example.com
    password-version: 1 # raise it to rotate the password
  policy:
    reviewedPlan: require # deploy only what the pull request's plan showed
    equalInputs: carry
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    rollout: {logLines: 20}
