apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: dev}
spec:
  parameters: {domain: dev.example.com}
  policy:
    reviewedPlan: require # deploy only what the pull request's plan showed
    destroy: data # delete data only with an approval
    equalInputs: carry
    adoption: review
    disposable: [Job, ConfigMap, aws_ecs_task_definition]
    maxRunning: 10
    afterFailure: wait
    rollout: {stableSeconds: 10, restarts: 4, logLines: 20}
