# Plans pull requests, deploys merges, checks for drift and runs manual operations. The rules are in each Environment's spec.policy.
# gitopsctr create workflow lists the GitHub environments to set up. With --force it updates this file and keeps what you added.
name: gitopsctr

on:
  pull_request: {branches: [main]}
  merge_group:
  push: {branches: [main]}
  schedule: [{cron: "17 5 * * *"}]
  workflow_dispatch:
    inputs:
      operation: {type: choice, default: converge, options: [converge, plan-promotion, promote, rollback, lift-hold, reapply, delete, delete-removed, recover, status]}
      environment: {type: choice, default: all stages, options: [all stages, dev, staging, production]}
      unit: {type: string, description: "Only this Unit"}
      stack: {type: string, description: "promote, rollback, delete: only this Stack"}
      from: {type: string, description: "promote: the source, if there are several; NAME@COMMIT for an earlier state"}
      revision: {type: string, description: "rollback: the desired commit, or empty to list them; promote: a hotfix commit"}
      reason: {type: string, description: "rollback: the reason"}
      approve: {type: string, description: "Approval codes of blocked changes, separated by commas"}

permissions: {contents: read}

env:
  GITOPSCTR_STAGES: "dev staging production"

jobs:
  check:
    needs: [deploy-dev, deploy-staging, deploy-production]
    if: ${{ !cancelled() && !contains('push workflow_dispatch', github.event_name) }}
    runs-on: ubuntu-latest
    strategy: {fail-fast: false, matrix: {environment: [dev, staging, production]}}
    environment: {name: "${{ matrix.environment }}-plan", deployment: false}
    permissions: {contents: read, pull-requests: write, issues: write}
    concurrency: gitopsctr-check-${{ matrix.environment }}-${{ github.ref }}
    env: {TRUSTED: "${{ github.event_name == 'schedule' || github.event.pull_request.head.repo.full_name == github.repository }}"}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - uses: actions/cache@v6
        with: {path: "${{ runner.temp }}/_github_home/.cache/gitopsctr", restore-keys: "gitopsctr-${{ matrix.environment }}-", key: "gitopsctr-${{ matrix.environment }}-${{ github.event_name }}-${{ hashFiles('**/.terraform.lock.hcl', '**/.*-version*', 'deployment/environments/**', 'deployment/stack-templates/**') }}"}
      # Add logins and set-up steps here and in the jobs below. Forks and Dependabot get no secrets: skip a login for them.
      - uses: gitopsctr/gitopsctr@v1
        with:
          operation: ${{ github.event_name == 'schedule' && 'verify' || 'plan' }}
          environment: ${{ matrix.environment }}
          comment-mode: ${{ github.event_name == 'schedule' && 'update' || 'changes' }}
          drift-issue: ${{ github.event_name == 'schedule' }}
          documents-only: ${{ github.event_name != 'schedule' && github.actor == 'dependabot[bot]' }}

  # This job, and then each stage, starts the next stage that has work. To wait for your tests, add them to a job's needs and update the file.
  route:
    if: contains('push schedule workflow_dispatch', github.event_name)
    runs-on: ubuntu-latest
    permissions: {contents: read, pull-requests: read, actions: read}
    outputs: {next: "${{ steps.gitopsctr.outputs.next }}"}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: route, source-branch: main}}

  plan-promotion:
    needs: [route]
    if: inputs.operation == 'plan-promotion' || inputs.operation == 'promote'
    runs-on: ubuntu-latest
    environment: {name: "${{ inputs.environment }}-plan", deployment: false}
    permissions: {contents: read, pull-requests: read}
    outputs: {next: "${{ steps.gitopsctr.outputs.next }}"}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - uses: actions/cache@v6
        with: {path: "${{ runner.temp }}/_github_home/.cache/gitopsctr", restore-keys: "gitopsctr-${{ inputs.environment }}-", key: "gitopsctr-${{ inputs.environment }}-${{ github.event_name }}-${{ hashFiles('**/.terraform.lock.hcl', '**/.*-version*', 'deployment/environments/**', 'deployment/stack-templates/**') }}"}
      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, plan: "true"}}
      - {uses: actions/upload-artifact@v7, with: {name: gitopsctr-promotion, path: gitopsctr-promotion.json, overwrite: true}}

  deploy-dev:
    needs: [route]
    if: needs.route.outputs.next == '1'
    runs-on: ubuntu-latest
    environment: dev
    permissions: {contents: write, pull-requests: write, actions: read}
    concurrency: gitopsctr-dev${{ inputs.operation && github.run_id }}
    outputs: {next: "${{ steps.gitopsctr.outputs.next }}"}
    steps:
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - uses: actions/cache@v6
        with: {path: "${{ runner.temp }}/_github_home/.cache/gitopsctr", restore-keys: gitopsctr-dev-, key: "gitopsctr-dev-${{ github.event_name }}-${{ hashFiles('**/.terraform.lock.hcl', '**/.*-version*', 'deployment/environments/dev/**', 'deployment/stack-templates/**') }}"}
      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: dev}}
      - if: ${{ !success() && github.event.repository.private }} # state that Terraform could not store contains secrets
        uses: actions/upload-artifact@v7
        with: {name: gitopsctr-recovery-dev, path: "${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery", include-hidden-files: true, if-no-files-found: ignore}

  deploy-staging:
    needs: [route, deploy-dev]
    if: ${{ !cancelled() && contains(needs.*.outputs.next, '2') }}
    runs-on: ubuntu-latest
    environment: staging
    permissions: {contents: write, pull-requests: write, actions: read}
    concurrency: gitopsctr-staging${{ inputs.operation && github.run_id }}
    outputs: {next: "${{ steps.gitopsctr.outputs.next }}"}
    steps:
      - {if: "contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')", run: exit 1}
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - uses: actions/cache@v6
        with: {path: "${{ runner.temp }}/_github_home/.cache/gitopsctr", restore-keys: gitopsctr-staging-, key: "gitopsctr-staging-${{ github.event_name }}-${{ hashFiles('**/.terraform.lock.hcl', '**/.*-version*', 'deployment/environments/staging/**', 'deployment/stack-templates/**') }}"}
      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: staging}}
      - if: ${{ !success() && github.event.repository.private }}
        uses: actions/upload-artifact@v7
        with: {name: gitopsctr-recovery-staging, path: "${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery", include-hidden-files: true, if-no-files-found: ignore}

  deploy-production:
    needs: [route, deploy-dev, deploy-staging, plan-promotion]
    if: ${{ !cancelled() && contains(needs.*.outputs.next, '3') }}
    runs-on: ubuntu-latest
    environment: production
    permissions: {contents: write, pull-requests: write, actions: read}
    concurrency: gitopsctr-production${{ inputs.operation && github.run_id }}
    steps:
      - {if: "contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')", run: exit 1}
      - {uses: actions/checkout@v7, with: {persist-credentials: false}}
      - uses: actions/cache@v6
        with: {path: "${{ runner.temp }}/_github_home/.cache/gitopsctr", restore-keys: gitopsctr-production-, key: "gitopsctr-production-${{ github.event_name }}-${{ hashFiles('**/.terraform.lock.hcl', '**/.*-version*', 'deployment/environments/production/**', 'deployment/stack-templates/**') }}"}
      - {if: inputs.operation == 'promote', uses: actions/download-artifact@v8, with: {name: gitopsctr-promotion}}
      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: production}}
      - if: ${{ !success() && github.event.repository.private }}
        uses: actions/upload-artifact@v7
        with: {name: gitopsctr-recovery-production, path: "${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery", include-hidden-files: true, if-no-files-found: ignore}
