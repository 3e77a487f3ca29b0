apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: shared}
spec:
  policy:
    destroy: data
    adoption: review
    reviewedPlan: deletions
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    equalInputs: carry
    maxRunning: 10
    afterFailure: wait
    rollout: {stableSeconds: 10, restarts: 4, logLines: 20}
