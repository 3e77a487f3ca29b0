package adopt

import "strings"

// Workflow is a workflow that plans pull requests and delivers what is merged, for each environment by itself.
func Workflow(branch string, environments []string) string {
	return strings.NewReplacer("BRANCH", branch, "ENVIRONMENTS", strings.Join(environments, ", ")).Replace(workflow)
}

const workflow = `# Plan every pull request, and deliver what is merged.
name: gitopsctr

on:
  push:
    branches: [BRANCH]
  pull_request:
    branches: [BRANCH]

# contents: desired and observed state are branches of this repository. pull-requests: plans are shown there.
permissions:
  contents: write
  pull-requests: write

jobs:
  deliver:
    name: ${{ matrix.environment }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        environment: [ENVIRONMENTS]
    # One run at a time delivers to an environment, and is never cancelled. Plans do not wait for it.
    concurrency:
      group: gitopsctr-${{ matrix.environment }}-${{ github.event.pull_request.number }}
      cancel-in-progress: false
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # Log in to your cloud here. The variables that such a step exports reach Terraform.

      - uses: gitopsctr/gitopsctr@v1
        with:
          environment: ${{ matrix.environment }}
`
