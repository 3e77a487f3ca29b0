# Checks and plans the candidates of a gated environment, and deploys them after the merge.
# Commit this file to the environment's desired branch, where gitopsctr keeps it. If that branch does not exist yet, create it with
# only this file. Then require the check "candidate" for the branch.
name: Gate production

on:
  pull_request: {branches: [gitopsctr/desired/production]}
  merge_group:
  push:
    branches: [gitopsctr/desired/production]
    paths-ignore: [".github/**", ".gitea/**", ".forgejo/**"]

permissions: {contents: read}

jobs:
  candidate:
    if: github.event_name != 'push'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with:
          # The candidate itself, not the forge's merge commit.
          ref: ${{ github.event.pull_request.head.sha || github.event.merge_group.head_sha }}
          persist-credentials: false
      - uses: gitopsctr/gitopsctr@v1
        with: {operation: check-candidate}

  plan:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    environment: production-plan
    permissions: {contents: read, pull-requests: write, id-token: write}
    steps:
      - {uses: actions/checkout@v7, with: {ref: main, persist-credentials: false}}
      # The read-only role of production-plan. For the variables and other clouds, see docs/guides/cloud-login.md.
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - uses: gitopsctr/gitopsctr@v1
        with: {operation: plan, environment: production}

  deploy:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    environment: production # its branch rule must also allow the desired branch
    permissions: {contents: write, pull-requests: write, actions: read, id-token: write}
    concurrency: gitopsctr-production
    steps:
      - {uses: actions/checkout@v7, with: {ref: main, persist-credentials: false}}
      # The role of production, which can deploy.
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}
      - uses: gitopsctr/gitopsctr@v1
        with: {operation: converge, environment: production, authored: "false"}
      # Saves state that Terraform could not store. It contains secrets: in a public repository, copy it to private storage instead.
      - if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7 # github.com only; see "Other forges" in docs/guides/workflow.md
        with:
          name: gitopsctr-recovery-production
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
