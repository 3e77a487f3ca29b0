apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: dev}
spec:
  parameters: {domain: dev.example.com}
  policy:
    reviewedPlan: require # deploy only what the pull request's plan showed
    equalInputs: carry
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    rollout: {logLines: 20}
