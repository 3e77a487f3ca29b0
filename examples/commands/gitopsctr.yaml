apiVersion: gitopsctr.io/v1
kind: Project
metadata:
  name: commands
spec:
  # Leases keep two jobs from running one Unit's driver at once; name a branch to turn them on.
  effectLease: null
