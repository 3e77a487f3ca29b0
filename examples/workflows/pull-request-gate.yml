# Plan the candidates that promotions and gated environments propose. Nothing is published or applied.
name: Plan candidate

# With pull_request_target this file is taken from the default branch: desired branches hold none.
on:
  pull_request_target:
    branches: [gitopsctr/desired/production]

permissions:
  contents: read
  pull-requests: write

concurrency:
  group: gitopsctr-plan-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  production:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # Log in to your cloud here, with a role that can only read.

      - name: Plan production
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: plan
          environment: production
