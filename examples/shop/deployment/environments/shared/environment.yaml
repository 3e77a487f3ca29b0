apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: shared}
spec:
  policy:
    reviewedPlan: deletions
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    equalInputs: carry
    rollout: {logLines: 20}
