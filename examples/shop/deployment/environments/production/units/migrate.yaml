apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata: {name: migrate}
spec:
  source: {path: migrations}
  inputs:
    DATABASE_URL: {fromReceipt: {unit: db, pointer: /outputs/url}}
  secretEnv:
    PGPASSWORD: {fromOutput: {unit: db, name: password}}
  commands:
    apply: sh migrate.sh up
    plan: sh migrate.sh pending
    verify: sh migrate.sh pending
  rollbackPolicy: skip
