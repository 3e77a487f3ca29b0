name: gitopsctr
author: gitopsctr
description: >-
  Plan and deploy Terraform, Kubernetes and images in dependency order, with Git as the only database.
branding:
  icon: git-merge
  color: blue

inputs:
  operation:
    description: >-
      Operation to run: prepare, apply, converge, reconcile, promote, rollback, plan, verify, comment, check-candidate,
      hold, lift-hold, delete, recover, unlock-state, push-unsaved-state, status, get or validate. Defaults to converge
      on workflow_dispatch and pushes to source-branch, converge then verify on schedule, and plan on pull_request,
      pull_request_review and merge_group. The generated workflow also uses route and deliver.
    default: ""
  environment:
    description: >-
      Name of the environment. Optional for status, get and validate, which default to all environments. For promote, it
      is the same as to-environment. Not used by check-candidate.
    default: ""
  from-environment:
    description: >-
      Environment to promote from. Defaults to the only one that the target allows.
    default: ""
  to-environment:
    description: >-
      Environment to promote to.
    default: ""
  unit:
    description: >-
      Limit the operation to this Unit, such as "app" or "stack/app". Required by reconcile. Converge and promote
      include its producers, and rollback its consumers. Promote, rollback, hold and lift-hold also take the name of a
      Stack.
    default: ""
  units:
    description: >-
      Comma-separated Unit names, in addition to unit.
    default: ""
  services:
    description: >-
      Comma-separated services, in addition to unit and units. Like --service, it takes Stacks and services of direct
      Units. reconcile takes one that has a single Unit.
    default: ""
  kind:
    description: >-
      Resource kind. For delete: unit (the default), stack, stacktemplate, or removed for all Units and Stacks whose
      documents were removed. For get: a selector such as units (the default), receipts, artifacts or environments.
    default: ""
  name:
    description: >-
      Name of the resource. Required by delete, except with the kind removed. Without it, get lists all resources.
    default: ""
  uid:
    description: >-
      UID of the resource to delete, as shown by get. Protects a newer resource of the same name. Required except on
      workflow_dispatch.
    default: ""
  rollback-revision:
    description: >-
      State to restore: previous, a tag or source commit that the environment ran, or a desired commit. Without it, the
      step fails and lists the possible revisions.
    default: ""
  reason:
    description: >-
      Reason for the rollback or the hold, recorded in the commit.
    default: ""
  hold:
    description: >-
      Comma-separated IDs of the holds to lift, as shown by status. Without it, all holds of the selected Units are
      lifted.
    default: ""
  dry:
    description: >-
      Preview the change without publishing it.
    default: "false"
  plan:
    description: >-
      Show the resource changes without publishing or deploying anything.
    default: "false"
  fail-on:
    description: >-
      Comma-separated outcomes that fail the step. Replaces the default, but failed always counts. unpublished: a hold
      blocked the documents, or no pull request could be opened. stuck: a Unit is locked by a killed run or needs state
      recovery. stale: a newer commit was already applied. waiting: any Unit is waiting. drift: a Unit has drifted,
      which always fails an explicit verify; on schedule, converge then verifies too. unplanned: a changed Unit could
      not be planned. destroy: unplanned, or a plan (even an approximate one) destroys or replaces resources; a
      deployment blocks the Unit before its apply.
    default: failed,unpublished,stuck
  working-directory:
    description: >-
      Directory of the Project, relative to the workspace. Paths in files are relative to it.
    default: .
  source-branch:
    description: >-
      Branch to deploy from. If operation is empty, pushes to other branches and tags are ignored. Defaults to the
      repository's default branch.
    default: ""
  files:
    description: >-
      Documents or directories to apply, one path per line. Converge, plan and promote default to the environment's
      units and stacks directories. Apply requires files or authored.
    default: ""
  authored:
    description: >-
      Use the documents in the environment's units and stacks directories. Without files, this is the default for plan
      and promote, and for converge except on pull request events. With "false", converge deploys the desired branch as
      it is.
    default: ""
  partition:
    description: >-
      Partition that owns the documents. Units in the partition that have no document are deleted. Cannot be combined
      with unit in converge.
    default: ""
  source-revision:
    description: >-
      Commit to read documents and sources from. Converge and plan default to the workflow's commit; on workflow_run,
      converge defaults to the checked-out one. For promote, an alias of source-desired-revision.
    default: ""
  source-desired-revision:
    description: >-
      Release to promote: a tag or source commit that the source environment ran, one of its desired commits, or last
      for the state that was promoted last. Defaults to the branch head, and to last in a hotfix.
    default: ""
  specification-revision:
    description: >-
      Branch, tag or commit to read the target environment's documents from. Defaults to the workflow's commit, or on
      workflow_run to the checked-out one. Setting it makes a hotfix with the files of that commit, even if the source
      environment has not run them. Under policy.promote: proven, a range A..B ships only its own change.
    default: ""
  desired-revision:
    description: >-
      Desired commit to use instead of the branch head.
    default: ""
  with-dependencies:
    description: >-
      Include the producers of the selected Units.
    default: "true"
  documents-only:
    description: >-
      Resolve and compare documents without running drivers.
    default: "false"
  refresh:
    description: >-
      With "false", Terraform plans use the stored state and are marked as not refreshed. An apply always refreshes.
    default: "true"
  build-images:
    description: >-
      Build unpublished images during a plan, without pushing them.
    default: "false"
  replace:
    description: >-
      Addresses of Terraform resources that reconcile replaces, one per line.
    default: ""
  reapply:
    description: >-
      Run the driver even if the Unit is clean or on hold, to repair drift or to deploy a rotated secret. Converge does
      so for the Units that unit, units or services name.
    default: "false"
  accept-new-result:
    description: >-
      With reapply, accept a result that differs from the Receipt, such as a new image digest. Only needed for Units
      that publish artifacts.
    default: "false"
  rebuild:
    description: >-
      Rebuild a published image or bundle without caches, from the latest base images, and record the new digest. For a
      Terraform Unit whose state is missing, create the resources again.
    default: "false"
  repair-drift:
    description: >-
      With "true", converge also reapplies drifted Units and updates their consumers. Such a run never destroys or
      replaces resources. Without operation, it applies to scheduled runs only.
    default: "false"
  equal-inputs:
    description: >-
      How to handle a Unit if only a producer's Receipt or another environment's var or values file has changed. run
      runs the driver, plan runs it only if its plan has changes, and carry reuses the last result. Units that publish
      artifacts always run. The Environment's policy.equalInputs replaces the default and any looser value.
    default: run
  max-parallel:
    description: >-
      Maximum number of Units to run in parallel. By default, the number of CPUs limits the Units that compute, and the
      Environment's policy.maxRunning limits all, including those that wait.
    default: ""
  max-steps:
    description: >-
      Fail if converge needs more than this many driver runs. Unlimited by default.
    default: ""
  fail-on-repeat:
    description: >-
      Fail if a Unit needs to run twice.
    default: "false"
  converge:
    description: >-
      Deploy a rollback or deletion in the same step. With "false", or behind a change gate, a later converge deploys
      it.
    default: "true"
  shards:
    description: >-
      Number of independent groups to split the Units into. See the matrix output.
    default: ""
  keep-resources:
    description: >-
      Stop managing the Unit or Stack without destroying its resources. No driver runs.
    default: "false"
  cancel:
    description: >-
      Cancel a deletion that has not finished. No driver runs.
    default: "false"
  torn-down-by-hand:
    description: >-
      Record that a marked Unit's resources were removed manually. No driver runs.
    default: "false"
  confirm-stopped:
    description: >-
      Release the named Units even if their run's status is unknown. First make sure that the run and all its processes
      have stopped.
    default: "false"
  lease-token:
    description: >-
      Token of the lease that a confirmation is for, as shown by the report of the locked Unit. A lease with another
      token stays, and fails the step.
    default: ""
  confirm-dealt-with:
    description: >-
      Release the named Units that need state recovery. Push the rescued state first.
    default: "false"
  id:
    description: >-
      ID of the state lock to remove.
    default: ""
  reviewed-plan:
    description: >-
      What to do with a Unit whose plan does more than its merged pull requests showed: require blocks it, deletions
      blocks it if it destroys or replaces more, warn reports the difference, off adds nothing to the policy. Prefer the
      Environment's policy.reviewedPlan, which covers every step; this input can only tighten it. Needs pull-requests
      read.
    default: "off"
  reviewed-plan-author:
    description: >-
      Account that posts the plan comments, such as my-app[bot]. The job's own token and the user or App of github-token
      are always trusted.
    default: ""
  plan-out:
    description: >-
      File to record the plan in, for the input reviewed of a later job.
    default: ""
  reviewed:
    description: >-
      Files written by plan-out, one per line, to use instead of pull requests. A Unit whose plan does more is blocked,
      unless reviewed-plan allows the difference. Promote takes one file, and publishes the planned promotion with it as
      the review.
    default: ""
  approve:
    description: >-
      Approval codes from a blocked run or the plan of a promotion, separated by commas. Accepted only on
      workflow_dispatch. The Receipt records who approved.
    default: ""
  previewed-effects:
    description: >-
      In the generated workflow, the output of this name from the job route. The job fails, and changes nothing, if it
      would have an effect that is not among them.
    default: ""
  require-approval-codes:
    description: >-
      In the generated workflow's job plan-promotion, fail a promote whose form lacks an approval code that the plan
      needs. Otherwise the environment's job starts, and blocks those Units.
    default: "false"
  plan-check:
    description: >-
      Shell command that checks each Unit's plan JSON, in a plan and before an apply. The JSON is on standard input and
      in the file that GITOPSCTR_PLAN_JSON names. A failure blocks the Unit. Runs in addition to the Environment's
      policy.planCheck.
    default: ""
  gate-covers:
    description: >-
      Scope of a change gate's approval. step approves the documents in the pull request. chain also approves the
      follow-up changes as their referenced values become available. Set chain on both the proposing and the converging
      job, or use the Environment's policy.gateCovers, which takes precedence.
    default: step
  require-proven-source:
    description: >-
      Refuse to promote any source files that the source environment does not run, also in a hotfix or under
      policy.promote: head.
    default: "false"
  report:
    description: >-
      Directory for the drivers' plan files and for the full report of plan or verify.
    default: ""
  comment-mode:
    description: >-
      How to post the plan on a pull request: update edits one comment per environment, changes does so only for
      affected environments, recreate replaces it with a new comment, and off posts nothing. After the merge, converge
      adds the outcome, and converge and verify say where the change is live. Needs pull-requests write. The job summary
      has the plan in any case.
    default: update
  plan-json:
    description: >-
      Plan file to post, from the plan-json output of an earlier run.
    default: ""
  drift-issue:
    description: >-
      Keep one issue per environment open while Units have drifted. Needs issues write.
    default: "false"
  terraform:
    description: >-
      Path of the terraform or tofu binary. Defaults to GITOPSCTR_TERRAFORM, then the Unit's version file, then PATH.
    default: ""
  terraform-version:
    description: >-
      Exact Terraform version to download, verify and use.
    default: ""
  opentofu-version:
    description: >-
      Exact OpenTofu version to download, verify and use.
    default: ""
  lock-timeout:
    description: >-
      How long to wait for a Terraform state lock, such as "90s" or "5m". Plans and drift checks take none.
    default: 5m
  driver-env:
    description: >-
      Filtered environment variables to pass to drivers, separated by commas or newlines, such as GITHUB_TOKEN for
      Terraform's github provider. Set their values in the step's env.
    default: ""
  lift-hold:
    description: >-
      Lift the holds of the selected Units and apply the documents. Otherwise a run that would change a held Unit
      applies only the other services, and ends with the result held.
    default: "false"
  allow-older-source:
    description: >-
      Allow a source commit older than the applied one. Otherwise such a run, for example a re-run, ends with the result
      stale. Not needed after a force-push. Also lets a promoted environment drop an unmerged hotfix.
    default: "false"
  allow-empty:
    description: >-
      Allow deleting all Units of a partition that has no documents.
    default: "false"
  allow-unpushed:
    description: >-
      Allow a commit that is not on a remote branch or tag. Not needed for the workflow's own commit.
    default: "false"
  allow-fork-plans:
    description: >-
      Run drivers when planning untrusted commits, which executes their code with the job's credentials. Otherwise only
      documents are compared for forks, merge groups, comments and events that do not identify the commit's origin.
    default: "false"
  allow-unknown-source:
    description: >-
      Trust a commit that is on no branch, or whose origin the event (such as repository_dispatch or merge_group) does
      not identify. Set it only if everyone whose commits the workflow can check out may deploy. Commits known to come
      from forks stay untrusted.
    default: "false"
  desired-ref:
    description: >-
      Override the configured desired branch.
    default: ""
  observed-ref:
    description: >-
      Override the configured observed branch.
    default: ""
  candidate-ref:
    description: >-
      Override the configured candidate branch of a gated environment.
    default: ""
  github-token:
    description: >-
      Token for the Git remote and for pull requests. It needs contents write, and pull-requests write for gated
      environments. The CLI reads GITOPSCTR_TOKEN, GH_TOKEN or GITHUB_TOKEN.
    default: ${{ github.token }}
  template-token:
    description: >-
      Token for StackTemplate repositories that github-token cannot read. The CLI reads GITOPSCTR_TEMPLATE_TOKEN.
    default: ""
  signing-key:
    description: >-
      SSH private key, or its path, for signing published commits. The CLI reads GITOPSCTR_SIGNING_KEY.
    default: ""
  git-author-name:
    description: >-
      Author name of published commits. The CLI reads GITOPSCTR_GIT_AUTHOR_NAME.
    default: gitopsctr GitHub Action
  git-author-email:
    description: >-
      Author email of published commits. The CLI reads GITOPSCTR_GIT_AUTHOR_EMAIL.
    default: 41898282+github-actions[bot]@users.noreply.github.com
  require-source-ref:
    description: >-
      Not supported: setting it is an error. Test github.ref in the job's if condition instead.
    default: ""
    deprecationMessage: >-
      Not supported: setting it is an error. Test github.ref in the job's if condition instead.
  package-source:
    description: >-
      Has no effect, because the Action's version selects the program. Remove it.
    default: ""
    deprecationMessage: >-
      Has no effect, because the Action's version selects the program. Remove it.
  package-version:
    description: >-
      Has no effect, because the Action's version selects the program. Remove it.
    default: ""
    deprecationMessage: >-
      Has no effect, because the Action's version selects the program. Remove it.
  package-repository:
    description: >-
      Has no effect, because the Action's version selects the program. Remove it.
    default: ""
    deprecationMessage: >-
      Has no effect, because the Action's version selects the program. Remove it.
  package-revision:
    description: >-
      Has no effect, because the Action's version selects the program. Remove it.
    default: ""
    deprecationMessage: >-
      Has no effect, because the Action's version selects the program. Remove it.

outputs:
  result:
    description: >-
      The worst result of the step's operations. One of unchanged, clean, planned, published, proposed, stale, held,
      waiting, drifted, failed.
  headline:
    description: >-
      The first line of the job summary as redacted plain text, also if the step fails; empty if there is no summary.
      Its wording may change. Pass it to a script through env.
  reconciled:
    description: >-
      "true" when the step moved a branch, ran a driver that changed something or deleted a Unit, else "false". Also set
      if the step fails.
  desired-revision:
    description: >-
      Commit of the desired branch that the step ended with.
  observed-revision:
    description: >-
      Commit of the observed branch that the step ended with.
  changed-units:
    description: >-
      JSON list of the Units that the step changed, proposes to change, or that its plan would change.
  waiting-units:
    description: >-
      JSON list of the waiting Units.
  failed-units:
    description: >-
      JSON list of the Units that failed.
  drifted-units:
    description: >-
      JSON list of the Units that have drifted.
  waiting:
    description: >-
      Alias of waiting-units.
  failed:
    description: >-
      Alias of failed-units.
  drifted:
    description: >-
      Alias of drifted-units.
  drivers-ran:
    description: >-
      JSON list of the Units whose driver ran, in order.
  change-revision:
    description: >-
      Commit that was published or proposed.
  target-ref:
    description: >-
      Desired branch that the change is for.
  candidate-ref:
    description: >-
      Branch of the proposed change; empty when it was published directly.
  change-status:
    description: >-
      One of published, created, existing, manual.
  change-url:
    description: >-
      URL of the pull request, or empty.
  candidate-revision:
    description: >-
      From promote, the proposed commit; empty when it was published directly.
  source-desired-revision:
    description: >-
      From promote, the commit of the source environment's desired branch.
  rollback-revision:
    description: >-
      From the preview of a rollback, the desired commit that it would restore.
  previewed-effects:
    description: >-
      From route, digests of the effects that its preview of a manual run shows; not set if the preview failed.
  active:
    description: >-
      From prepare, "true" when the environment has a desired state, else "false".
  matrix:
    description: >-
      From prepare with shards, a matrix for jobs that each converge the row's units. From route and deliver, the
      environments of the next stage.
  next:
    description: >-
      From route and deliver, the number of the stage that may start; not set if there is none.
  next-environments:
    description: >-
      From route and deliver, the environments of that stage as quoted names with commas between them. Unlike matrix it
      has no brackets, so it survives as a job output when a secret is multi-line JSON.
  destroys:
    description: >-
      From plan, the number of resources to destroy or replace plus Units to delete.
  changes:
    description: >-
      From plan and converge, a JSON object that counts changed resources by action: create, update, replace, destroy,
      forget, move and import.
  plan-json:
    description: >-
      From plan and verify with a report directory, the path of the whole result as JSON, relative to the workspace.
  json:
    description: >-
      From status and get, the result as JSON on one line, up to 900 kB.
  comment-url:
    description: >-
      From plan, the URL of the comment on the pull request; empty when there is none.

runs:
  using: docker
  image: Dockerfile
  entrypoint: /entrypoint.sh
