# Plans pull requests, deploys merges, checks for drift and runs manual operations. The rules are in each Environment's spec.policy.
name: gitopsctr

on:
  pull_request: {branches: [main]}
  merge_group:
  push: {branches: [main]}
  schedule: [{cron: "17 5 * * *"}]
  workflow_dispatch:
    inputs:
      operation:
        type: choice
        default: converge
        options: [converge, deploy-all, promote, rollback, lift-hold, reapply, delete, delete-removed, recover, status]
      environment: {type: choice, required: true, options: [dev, staging, production]}
      approve: {type: string, description: "Approval codes of blocked changes, separated by commas"}
      from: {type: string, description: "promote: the source environment"}
      revision: {type: string, description: "rollback: the desired commit to restore; empty lists them"}
      reason: {type: string, description: "rollback: the reason"}
      unit: {type: string, description: "Only this Unit; required by reapply and delete"}
      uid: {type: string, description: "delete: the Unit's UID"}

# For the state branches, the comments, and taking over the leases of killed runs.
permissions: {contents: write, pull-requests: write, actions: read}

jobs:
  check:
    if: github.event_name != 'push' && github.event_name != 'workflow_dispatch'
    runs-on: ubuntu-latest
    strategy: {fail-fast: false, matrix: {environment: [dev, staging, production]}}
    permissions: {contents: read, pull-requests: write, issues: write}
    concurrency: gitopsctr-check-${{ matrix.environment }}-${{ github.ref }}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      # Log in to your cloud here, with a read-only role. Forks and Dependabot get no secrets: skip the login for them.
      - uses: gitopsctr/gitopsctr@v1
        with:
          operation: ${{ github.event_name == 'schedule' && 'verify' || 'plan' }}
          environment: ${{ matrix.environment }}
          drift-issue: ${{ github.event_name == 'schedule' }}
          documents-only: ${{ github.event_name != 'schedule' && github.actor == 'dependabot[bot]' }}

  manual:
    if: github.event_name == 'workflow_dispatch' && github.ref == 'refs/heads/main' && inputs.operation != 'deploy-all'
    runs-on: ubuntu-latest
    # Only a converge joins the environment's queue, where a later push would cancel a rollback.
    concurrency: gitopsctr-${{ inputs.operation == 'converge' && inputs.environment || github.run_id }}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      # Log in to your cloud here.
      - if: inputs.operation == 'promote'
        id: promote
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: promote
          from-environment: ${{ inputs.from }}
          to-environment: ${{ inputs.environment }}
          unit: ${{ inputs.unit }}
          authored: "true"
      - if: inputs.operation != 'promote' || steps.promote.outputs.change-status == 'published'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: ${{ inputs.operation == 'promote' && 'converge' || inputs.operation == 'reapply' && 'reconcile' || inputs.operation == 'delete-removed' && 'delete' || inputs.operation }}
          kind: ${{ inputs.operation == 'delete-removed' && 'removed' || '' }}
          environment: ${{ inputs.environment }}
          approve: ${{ inputs.approve }}
          rollback-revision: ${{ inputs.revision }}
          reason: ${{ inputs.reason }}
          unit: ${{ inputs.operation != 'delete' && inputs.unit || '' }}
          name: ${{ inputs.operation == 'delete' && inputs.unit || '' }}
          uid: ${{ inputs.uid }}
          reapply: ${{ inputs.operation == 'reapply' }}
          accept-new-result: ${{ inputs.operation == 'reapply' }}
      # Saves state that Terraform could not store. It contains secrets: in a public repository, copy it to private storage instead.
      - if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-${{ inputs.environment }}
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  deploy-dev:
    if: github.event_name == 'push' || github.ref == 'refs/heads/main' && inputs.operation == 'deploy-all'
    runs-on: ubuntu-latest
    concurrency: gitopsctr-dev
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      # Log in to your cloud here.
      - uses: gitopsctr/gitopsctr@v1
        with: {environment: dev, fail-on: "failed,unpublished,stuck,stale"}
      - if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-dev
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  deploy-staging:
    needs: deploy-dev
    runs-on: ubuntu-latest
    concurrency: gitopsctr-staging
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      # Log in to your cloud here.
      - uses: gitopsctr/gitopsctr@v1
        with: {environment: staging, fail-on: "failed,unpublished,stuck,stale"}
      - if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-staging
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  deploy-production:
    needs: deploy-staging
    runs-on: ubuntu-latest
    concurrency: gitopsctr-production
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      # Log in to your cloud here.
      - uses: gitopsctr/gitopsctr@v1
        with: {environment: production, fail-on: "failed,unpublished,stuck,stale"}
      - if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-production
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
