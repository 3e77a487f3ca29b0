apiVersion: gitopsctr.io/v1
kind: Environment
metadata:
  name: dev
spec:
  changeGate: none
  policy:
    destroy: data
    adoption: review
    equalInputs: carry
    maxRunning: 10
    afterFailure: wait
    rollout: {stableSeconds: 10, restarts: 4, logLines: 20}
