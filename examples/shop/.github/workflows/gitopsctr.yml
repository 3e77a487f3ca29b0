# Plans pull requests, deploys merges, checks for drift and runs manual operations.
# The rules for a deployment are in each Environment's spec.policy.
#
# "gitopsctr create workflow" lists the GitHub environments to set up. With --force it updates this file, and keeps
# your steps, jobs and settings. To make a stage wait for a test job, add the job to its needs and update the file.
name: gitopsctr

# A manual run is named like "rollback prod orders". Other runs keep their default name.
run-name: |-
  ${{ inputs.operation
  && format('{0} {1} {2}', inputs.operation, inputs.environment, inputs.service || inputs.unit)
  || '' }}

on:
  pull_request:
    branches: [main]
    # edited plans a stacked pull request when its base changes. Skip no job for other edits: it would pass as a required check.
    types: [opened, synchronize, reopened, edited]
  merge_group:
  push:
    branches: [main]
  schedule:
    - cron: "17 5 * * *"
  workflow_dispatch:
    inputs:
      operation:
        description: The operation to run
        type: choice
        default: converge
        options:
          - converge
          - plan-promotion
          - promote
          - rollback
          - hold
          - lift-hold
          - reapply
          - delete
          - delete-removed
          - cancel-delete
          - confirm-destroyed
          - replace-resource
          - rebuild-without-state
          - recover
          - release-lease
          - unlock-state
          - push-unsaved-state
          - confirm-state-stored
          - status
      environment:
        description: The environment; converge and status also take all stages
        type: choice
        default: all stages
        options:
          - all stages
          - shared
          - dev
          - production
      unit:
        description: Only this Unit
        type: string
      service:
        description: |-
          converge, status, reapply, plan-promotion, promote,
          rollback, hold, lift-hold: only this service; delete, cancel-delete: the Stack
        type: string
      from:
        description: |-
          promote: the source, if there are several; NAME@TAG or NAME@COMMIT for a release;
          NAME@last for only the settings
        type: string
      revision:
        description: |-
          rollback: previous, a tag or a commit, or empty to list the states;
          lift-hold: the IDs of holds; promote: a hotfix branch
        type: string
      reason:
        description: "rollback, hold: the reason"
        type: string
      approve:
        description: Approval codes of blocked changes, separated by commas
        type: string
      id:
        description: |-
          promote: the ID of a plan; replace-resource: the resource's address;
          the recovery operations: the value that the Unit's report gives
        type: string

permissions:
  contents: read

env:
  # The order of deployment. Commas join the environments of one stage. After a change, update the file.
  GITOPSCTR_STAGES: "shared dev production"

# Layout 1. Keep this line, so that no older gitopsctr damages the file in an update.
jobs:
  # Plans pull requests, and checks for drift on the schedule. It does not wait for deployments or their approvers.
  check:
    if: github.event_name != 'push' && github.event_name != 'workflow_dispatch'
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        environment: [shared, dev, production]
    environment:
      name: ${{ matrix.environment }}-plan
      deployment: false
    permissions:
      contents: read
      pull-requests: write # the plan comment
      issues: write # the drift issue
      id-token: write # the cloud login
    concurrency: gitopsctr-check-${{ matrix.environment }}-${{ github.ref }}
    env:
      # Forks and merge queues are untrusted, and get no secrets.
      TRUSTED: |-
        ${{ github.event_name == 'schedule'
        || github.event.pull_request.head.repo.full_name == github.repository }}
      # Dependabot's runs have no credentials for a full plan.
      DOCUMENTS_ONLY: ${{ github.event_name != 'schedule' && github.actor == 'dependabot[bot]' }}
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Cache tools and providers
        uses: actions/cache@v6
        with:
          path: ~/.cache/gitopsctr
          key: |-
            gitopsctr-${{ matrix.environment }}-${{ github.event_name }}-${{ hashFiles(
            '**/.terraform.lock.hcl', '**/.*-version*',
            'deployment/environments/**', 'deployment/stack-templates/**') }}
          restore-keys: gitopsctr-${{ matrix.environment }}-
      - name: Set up OpenTofu
        uses: opentofu/setup-opentofu@v2
        with:
          tofu_wrapper: false
      - name: Set up Go
        uses: actions/setup-go@v7
        with:
          go-version-file: api/go.mod
          cache: false
      - name: Set up Node.js
        uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - name: Log in to AWS
        if: env.TRUSTED == 'true' && env.DOCUMENTS_ONLY != 'true' && vars.AWS_ROLE
        uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      # Add logins and set-up steps here and in the jobs below. Skip a login for forks and Dependabot.
      - name: Plan, or check for drift
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: ${{ github.event_name == 'schedule' && 'verify' || 'plan' }}
          environment: ${{ matrix.environment }}
          comment-mode: ${{ github.event_name == 'schedule' && 'update' || 'changes' }}
          drift-issue: ${{ github.event_name == 'schedule' }}
          documents-only: ${{ env.DOCUMENTS_ONLY }}
          # Builds changed images and sites without pushing them, each in the first environment that has it.
          build-images: |-
            ${{ github.event_name == 'pull_request'
            && env.TRUSTED == 'true'
            && matrix.environment == 'dev' }}
        env:
          DB_ADMIN_PASSWORD: |-
            ${{ env.TRUSTED == 'true'
            && contains(fromJSON('["dev","production"]'), matrix.environment)
            && secrets.DB_ADMIN_PASSWORD || '' }}

  # This job, and then each stage, starts the next stage that has work, so nobody is asked to approve an empty one.
  route:
    if: contains(fromJSON('["push", "schedule", "workflow_dispatch"]'), github.event_name)
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pull-requests: read
      actions: read
    # The step reports the next stage by its position in GITOPSCTR_STAGES. These outputs turn that into a job's name.
    outputs:
      deploy-shared: ${{ steps.gitopsctr.outputs.next == '1' && 'start' || '' }}
      deploy-dev: ${{ steps.gitopsctr.outputs.next == '2' && 'start' || '' }}
      deploy-production: ${{ steps.gitopsctr.outputs.next == '3' && 'start' || '' }}
      rollback-revision: ${{ steps.gitopsctr.outputs.rollback-revision }}
      previewed-effects: ${{ steps.gitopsctr.outputs.previewed-effects }}
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Choose the first stage, or check the manual run
        id: gitopsctr
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: route
          source-branch: main

  # Shows the approvers what a promotion would change. The environment's job then deploys only that plan.
  plan-promotion:
    needs: [route]
    if: inputs.operation == 'plan-promotion' || inputs.operation == 'promote'
    runs-on: ubuntu-latest
    environment:
      name: ${{ inputs.environment }}-plan
      deployment: false
    permissions:
      contents: read
      pull-requests: read
      id-token: write # the cloud login
    outputs:
      deploy-production: ${{ steps.gitopsctr.outputs.next == '3' && 'start' || '' }}
    env:
      DB_ADMIN_PASSWORD: ${{ secrets.DB_ADMIN_PASSWORD }}
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Cache tools and providers
        uses: actions/cache@v6
        with:
          path: ~/.cache/gitopsctr
          key: |-
            gitopsctr-${{ inputs.environment }}-${{ github.event_name }}-${{ hashFiles(
            '**/.terraform.lock.hcl', '**/.*-version*',
            'deployment/environments/**', 'deployment/stack-templates/**') }}
          restore-keys: gitopsctr-${{ inputs.environment }}-
      - name: Set up OpenTofu
        uses: opentofu/setup-opentofu@v2
        with:
          tofu_wrapper: false
      - name: Log in to AWS
        if: vars.AWS_ROLE
        uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - name: Plan the promotion
        id: gitopsctr
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: deliver
          plan: "true"
          require-approval-codes: "true"
      - name: Upload the plan of the promotion
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-promotion
          path: gitopsctr-promotion.json
          overwrite: true

  deploy-shared:
    needs: [route]
    if: needs.route.outputs.deploy-shared == 'start'
    runs-on: ubuntu-latest
    environment: shared
    permissions:
      contents: write # the desired and observed branches
      pull-requests: write # change gates and deployment outcomes
      actions: read # the leases of killed runs, and unsaved state
      id-token: write # the cloud login
    # A newer job cancels a queued one, so manual runs stay out of the queue. Leases keep them apart.
    concurrency: gitopsctr-shared${{ inputs.operation && github.run_id }}
    outputs:
      deploy-dev: ${{ steps.gitopsctr.outputs.next == '2' && 'start' || '' }}
      deploy-production: ${{ steps.gitopsctr.outputs.next == '3' && 'start' || '' }}
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Cache tools and providers
        uses: actions/cache@v6
        with:
          path: ~/.cache/gitopsctr
          key: |-
            gitopsctr-shared-${{ github.event_name }}-${{ hashFiles(
            '**/.terraform.lock.hcl', '**/.*-version*',
            'deployment/environments/shared/**', 'deployment/stack-templates/**') }}
          restore-keys: gitopsctr-shared-
      - name: Set up OpenTofu
        uses: opentofu/setup-opentofu@v2
        with:
          tofu_wrapper: false
      - name: Log in to AWS
        if: vars.AWS_ROLE
        uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - name: Deploy, or run the manual operation
        id: gitopsctr
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: deliver
          environment: shared
          rollback-revision: ${{ needs.route.outputs.rollback-revision }}
          previewed-effects: ${{ needs.route.outputs.previewed-effects }}
      # The state contains secrets, so a public repository does not upload it.
      - name: Save state that Terraform could not store
        if: ${{ !success() && github.event.repository.private }}
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-shared
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  deploy-dev:
    needs: [route, deploy-shared]
    # Runs even if an earlier stage was skipped.
    if: ${{ !failure() && !cancelled() && contains(needs.*.outputs.deploy-dev, 'start') }}
    runs-on: ubuntu-latest
    environment: dev
    permissions:
      contents: write # the desired and observed branches
      pull-requests: write # change gates and deployment outcomes
      actions: read # the leases of killed runs, and unsaved state
      id-token: write # the cloud login
    # A newer job cancels a queued one, so manual runs stay out of the queue. Leases keep them apart.
    concurrency: gitopsctr-dev${{ inputs.operation && github.run_id }}
    outputs:
      deploy-production: ${{ steps.gitopsctr.outputs.next == '3' && 'start' || '' }}
    env:
      DB_ADMIN_PASSWORD: ${{ secrets.DB_ADMIN_PASSWORD }}
    steps:
      - name: Stop, because an earlier job did not pass
        if: contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')
        run: exit 1
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Cache tools and providers
        uses: actions/cache@v6
        with:
          path: ~/.cache/gitopsctr
          key: |-
            gitopsctr-dev-${{ github.event_name }}-${{ hashFiles(
            '**/.terraform.lock.hcl', '**/.*-version*',
            'deployment/environments/dev/**', 'deployment/stack-templates/**') }}
          restore-keys: gitopsctr-dev-
      - name: Set up OpenTofu
        uses: opentofu/setup-opentofu@v2
        with:
          tofu_wrapper: false
      - name: Set up Go
        uses: actions/setup-go@v7
        with:
          go-version-file: api/go.mod
          cache: false
      - name: Set up Node.js
        uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - name: Log in to AWS
        if: vars.AWS_ROLE
        uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - name: Deploy, or run the manual operation
        id: gitopsctr
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: deliver
          environment: dev
          rollback-revision: ${{ needs.route.outputs.rollback-revision }}
          previewed-effects: ${{ needs.route.outputs.previewed-effects }}
      # The state contains secrets, so a public repository does not upload it.
      - name: Save state that Terraform could not store
        if: ${{ !success() && github.event.repository.private }}
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-dev
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  deploy-production:
    needs: [route, deploy-shared, deploy-dev, plan-promotion]
    # Runs even if an earlier stage was skipped.
    if: ${{ !failure() && !cancelled() && contains(needs.*.outputs.deploy-production, 'start') }}
    runs-on: ubuntu-latest
    environment: production
    permissions:
      contents: write # the desired and observed branches
      pull-requests: write # change gates and deployment outcomes
      actions: read # the leases of killed runs, and unsaved state
      id-token: write # the cloud login
    # A newer job cancels a queued one, so manual runs stay out of the queue. Leases keep them apart.
    concurrency: gitopsctr-production${{ inputs.operation && github.run_id }}
    env:
      DB_ADMIN_PASSWORD: ${{ secrets.DB_ADMIN_PASSWORD }}
    steps:
      - name: Stop, because an earlier job did not pass
        if: contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')
        run: exit 1
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Cache tools and providers
        uses: actions/cache@v6
        with:
          path: ~/.cache/gitopsctr
          key: |-
            gitopsctr-production-${{ github.event_name }}-${{ hashFiles(
            '**/.terraform.lock.hcl', '**/.*-version*',
            'deployment/environments/production/**', 'deployment/stack-templates/**') }}
          restore-keys: gitopsctr-production-
      - name: Set up OpenTofu
        uses: opentofu/setup-opentofu@v2
        with:
          tofu_wrapper: false
      - name: Log in to AWS
        if: vars.AWS_ROLE
        uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - name: Download the plan of the promotion
        if: inputs.operation == 'promote'
        uses: actions/download-artifact@v8
        with:
          name: gitopsctr-promotion
      - name: Deploy, or run the manual operation
        id: gitopsctr
        uses: gitopsctr/gitopsctr/host@v1
        with:
          operation: deliver
          environment: production
          rollback-revision: ${{ needs.route.outputs.rollback-revision }}
          previewed-effects: ${{ needs.route.outputs.previewed-effects }}
      # The state contains secrets, so a public repository does not upload it.
      - name: Save state that Terraform could not store
        if: ${{ !success() && github.event.repository.private }}
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-production
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
