# Manual operations: converge, reapply a Unit, roll back, promote, delete a Unit, or release the leases of a killed run.
name: Operate

on:
  workflow_dispatch:
    inputs:
      environment:
        description: Environment to work on (for a promotion, the target)
        type: choice
        options: [dev, production]
        required: true
      operation:
        description: What to do
        type: choice
        options: [converge, reapply, rollback, lift-hold, promote, delete, recover, status]
        default: converge
      unit:
        description: "reapply, delete, recover: qualified name of the Unit; for recover, empty is all"
        type: string
      uid:
        description: "delete: UID of the Unit, as shown by the plan"
        type: string
      rollback-revision:
        description: "rollback: commit of the desired ref to go back to"
        type: string
      approve:
        description: Approval codes of blocked plans, separated by commas
        type: string
      reason:
        description: "rollback: why; recorded in the commit"
        type: string

# pull-requests: a change to an environment behind a gate is offered as a pull request.
permissions:
  contents: write
  actions: read # checks whether the run that holds a lease has ended
  pull-requests: write

# GitHub cancels a queued run when another joins its group. That is harmless for converge, but a push must not cancel a
# rollback, so the other operations get a group of their own. Effect leases keep them from changing a Unit that is running.
concurrency:
  group: gitopsctr-${{ inputs.operation == 'converge' && inputs.environment || github.run_id }}
  cancel-in-progress: false

jobs:
  operate:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # An environment of GitHub with the same name can hold the cloud credentials and ask for an approval.
    environment: ${{ inputs.environment }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # Log in to your cloud here.

      - name: Converge
        if: inputs.operation == 'converge'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: converge
          reviewed-plan: warn
          approve: ${{ inputs.approve }}
          environment: ${{ inputs.environment }}

      # Repairs drift.
      - name: Run one Unit again
        if: inputs.operation == 'reapply'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: reconcile
          reviewed-plan: warn
          approve: ${{ inputs.approve }}
          environment: ${{ inputs.environment }}
          unit: ${{ inputs.unit }}
          reapply: true
          accept-new-result: true

      - name: Delete a Unit and its resources
        if: inputs.operation == 'delete'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: delete
          reviewed-plan: warn
          approve: ${{ inputs.approve }}
          environment: ${{ inputs.environment }}
          name: ${{ inputs.unit }}
          uid: ${{ inputs.uid }}

      - name: Release the leases of ended runs
        if: inputs.operation == 'recover'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: recover
          environment: ${{ inputs.environment }}
          unit: ${{ inputs.unit }}

      - name: Show the status
        if: inputs.operation == 'status'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: status
          environment: ${{ inputs.environment }}

      - name: Roll back
        if: inputs.operation == 'rollback'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: rollback
          reviewed-plan: warn
          approve: ${{ inputs.approve }}
          environment: ${{ inputs.environment }}
          rollback-revision: ${{ inputs.rollback-revision }}
          reason: ${{ inputs.reason }}

      - name: Resume deployments after a rollback
        if: inputs.operation == 'lift-hold'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: lift-hold
          environment: ${{ inputs.environment }}

      - name: Promote from dev
        if: inputs.operation == 'promote'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: promote
          from-environment: dev
          to-environment: ${{ inputs.environment }}
          files: deployment/environments/${{ inputs.environment }}/units

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.visibility != 'public'
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-${{ inputs.environment }}
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
