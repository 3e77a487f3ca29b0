# Deploy the changed Units on every push to main.
name: Deliver

on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      approve:
        description: Approval codes of blocked plans, separated by commas

jobs:
  deliver:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        environment: [dev]
    permissions:
      contents: write # the desired and observed state are branches
      pull-requests: write # reports the result on the merged pull request
      actions: read # checks whether the run that holds a lease has ended
    # Never cancel a running apply. A newer run may replace a queued one, because it does all outstanding work.
    concurrency:
      group: gitopsctr-${{ matrix.environment }}
      cancel-in-progress: false
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false # gitopsctr has its own copy of the token, and tools need none

      # Log in to your cloud here. For logins that write files, such as az login, use gitopsctr/gitopsctr/host below.

      - name: Converge
        id: gitopsctr
        uses: gitopsctr/gitopsctr@v1
        with:
          environment: ${{ matrix.environment }}
          reviewed-plan: warn # "require" blocks changes that the pull request's plan did not show
          approve: ${{ inputs.approve }}

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.visibility != 'public'
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-${{ matrix.environment }}
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
