name: gitopsctr
author: gitopsctr
description: >-
  Git-driven delivery inside the job: brings an environment to what its documents say, in dependency order, and records
  on Git refs what was asked for and what was done.
branding:
  icon: git-merge
  color: blue

inputs:
  operation:
    description: >-
      What to do: prepare, apply, converge, reconcile, promote, rollback, plan, verify, comment, check-candidate,
      lift-hold, delete, recover, status, get or validate. If empty, the event decides: workflow_dispatch and a push to
      source-branch converge, schedule converges and then verifies, pull_request, pull_request_review and merge_group
      plan.
    default: ""
  source-branch:
    description: >-
      Branch that the environment follows: pushes to others and to tags do nothing when operation is empty. The default
      is the repository's default branch.
    default: ""
  working-directory:
    description: >-
      Directory of the Project, relative to the workspace; a repository may hold several, each with branches of its own.
      The base of files.
    default: .
  environment:
    description: >-
      Name of the environment. Required by every operation but promote, check-candidate, status, get and validate;
      without it the last three cover all environments.
    default: ""
  unit:
    description: >-
      One Unit's qualified name, such as "app" or "stack/app". Required by reconcile; the others that take it then keep
      to it. A convergence takes the Units that it reads from along, a rollback those that read from it.
    default: ""
  units:
    description: >-
      Several Units' qualified names with commas between. Together with unit, both count.
    default: ""
  kind:
    description: >-
      What delete and get are about. For delete unit (the default), stack or stacktemplate; for get what the command
      takes, such as units (the default), receipts, artifacts or environments.
    default: ""
  name:
    description: >-
      Name of the resource that delete and get are about. Required by delete; without it get shows all.
    default: ""
  uid:
    description: >-
      UID of the resource to delete, which tells it from a later one of its name. The report that proposes a deletion,
      and get, have it.
    default: ""
  stacks:
    description: >-
      Names of Stacks that a rollback brings back as a whole, with commas between. Together with unit and units, all
      count.
    default: ""
  files:
    description: >-
      Authored documents, or directories of them, one path per line. Without it converge and plan take the environment's
      own units and stacks directories; apply and promote need either files or authored.
    default: ""
  authored:
    description: >-
      With "true", the environment's own units and stacks directories are the documents: the default of plan without
      files, and of converge but on events of pull requests. With "false", converge applies nothing, and only makes true
      what the desired branch says.
    default: ""
  partition:
    description: >-
      Name of the partition that the documents are the whole of: its Units that are not among them are deleted. Not
      together with unit in converge.
    default: ""
  from-environment:
    description: >-
      Environment whose state is promoted.
    default: ""
  to-environment:
    description: >-
      Environment that a promotion changes.
    default: ""
  require-proven-source:
    description: >-
      With "true", promote refuses to bring source files that no Unit of the source environment has run. Without it the
      log and the pull request warn of them.
    default: "false"
  desired-ref:
    description: >-
      Branch with the desired state. The default is the configured one.
    default: ""
  observed-ref:
    description: >-
      Branch with the observed state. The default is the configured one.
    default: ""
  candidate-ref:
    description: >-
      Branch for the proposed change of a gated environment. The default is the configured one.
    default: ""
  desired-revision:
    description: >-
      Commit of the desired branch to use instead of its head.
    default: ""
  source-revision:
    description: >-
      Commit that documents and sources are read from. The default of converge and plan is the commit that the workflow
      runs on. For promote the same as source-desired-revision.
    default: ""
  source-desired-revision:
    description: >-
      Commit of the source environment's desired branch that is promoted. The default is its head.
    default: ""
  specification-revision:
    description: >-
      Commit that a promotion's target documents are read from. The default is the commit that the workflow runs on.
    default: ""
  rollback-revision:
    description: >-
      Earlier commit of the desired branch that a rollback returns to. Without it the step fails and names those that it
      can return to.
    default: ""
  reason:
    description: >-
      Why the rollback is made; it is recorded.
    default: ""
  converge:
    description: >-
      With "false", a rollback or a deletion that was published directly is not made true by the same step: a converge
      has to follow. Behind a change gate it always has to, after the merge.
    default: "true"
  keep-resources:
    description: >-
      With "true", delete lets go of the Unit at once and leaves what it made, for another Unit or for people. No driver
      runs.
    default: "false"
  cancel:
    description: >-
      With "true", delete cancels a deletion that has not finished. No driver runs.
    default: "false"
  torn-down-by-hand:
    description: >-
      With "true", delete records that people removed what a marked Unit made. No driver runs.
    default: "false"
  confirm-stopped:
    description: >-
      With "true", recover releases the Units that are named although nobody can tell whether the run that holds them is
      over. Make sure that nothing of it runs any more.
    default: "false"
  confirm-dealt-with:
    description: >-
      With "true", recover releases the Units that are named and held because a tool left a state that it could not
      store. Store that state first.
    default: "false"
  allow-older-source:
    description: >-
      With "true", apply, converge and promote take a commit that is older than what is applied. Without it such a run,
      a queued or repeated one, stops with the result stale. A push that forced its branch back needs no permission.
    default: "false"
  allow-empty:
    description: >-
      With "true", a partition without documents loses all its Units. Without it that is an error.
    default: "false"
  allow-unpushed:
    description: >-
      With "true", a commit that is on no branch or tag of the remote is applied. The commit that the workflow runs on
      needs no permission.
    default: "false"
  lift-hold:
    description: >-
      With "true", documents are applied although a rollback holds what they change, and the hold is lifted. Without it
      such a run applies nothing and ends with the result held. See also the operation lift-hold.
    default: "false"
  gate-covers:
    description: >-
      What the merge of a pull request approves behind a change gate: step, the documents in it, or chain, also those
      that follow from the same documents when the values that they wait for are there. Give chain to the jobs that
      propose and to those that converge.
    default: step
  dry:
    description: >-
      With "true", apply, promote, rollback and delete show what they would publish, and publish nothing.
    default: "false"
  plan:
    description: >-
      With "true", reconcile shows what the driver would change, and changes nothing.
    default: "false"
  documents-only:
    description: >-
      With "true", a plan runs no driver: it resolves and compares documents only.
    default: "false"
  with-dependencies:
    description: >-
      With "false", converge and plan leave out the Units that those of unit, units or partition read from.
    default: "true"
  max-steps:
    description: >-
      How many times converge may run a driver; it fails when there is more to do. The default is no limit.
    default: ""
  repair-drift:
    description: >-
      With "true", converge also reapplies drifted Units and updates their consumers. Such a run never destroys or
      replaces resources. Without operation, it applies to scheduled runs only.
    default: "false"
  fail-on-repeat:
    description: >-
      With "true", converge fails when a Unit that already ran is to run again.
    default: "false"
  reapply:
    description: >-
      With "true", reconcile runs the driver even if the Unit is up to date.
    default: "false"
  accept-new-result:
    description: >-
      With "true", reconcile with reapply records a result that differs from the recorded one of the same desired
      document, such as an image that had to be built anew and got another digest. Results of Units that make no
      artifacts are always recorded.
    default: "false"
  rebuild:
    description: >-
      With "true", reconcile builds an image or a bundle anew although it is published, without caches and with the
      newest bases, and records the new digest. For a Terraform Unit whose state is missing, it creates the resources
      again.
    default: "false"
  replace:
    description: >-
      Addresses of Terraform resources that reconcile replaces, one per line.
    default: ""
  refresh:
    description: >-
      With "false", Terraform plans use the stored state and are marked as not refreshed. An apply always refreshes.
    default: "true"
  report:
    description: >-
      Directory that drivers put plan files into, for reconcile and plan. A plan or verify as a whole is put there as
      well, as data and as a page.
    default: ""
  max-parallel:
    description: >-
      How many Units may run at once. The default is the number of CPUs.
    default: ""
  lock-timeout:
    description: >-
      How long to wait for a Terraform state lock, such as "90s" or "5m".
    default: 5m
  build-images:
    description: >-
      With "true", a plan builds the images that are not published yet. It publishes none.
    default: "false"
  driver-env:
    description: >-
      Names of environment variables that drivers get although they are withheld from them, with commas or line breaks
      between, such as GITHUB_TOKEN for Terraform's github provider. The step's env must set them.
    default: ""
  terraform:
    description: >-
      Path of the terraform or tofu binary to use. The default is that of the step's variable GITOPSCTR_TERRAFORM, else
      the version file in the Unit's source decides, else PATH.
    default: ""
  terraform-version:
    description: >-
      Exact version of Terraform to download, check and use.
    default: ""
  opentofu-version:
    description: >-
      Exact version of OpenTofu to download, check and use.
    default: ""
  equal-inputs:
    description: >-
      What to do about a Unit whose producer ran although all values that the Unit reads are the same: run its driver,
      plan and run it only if there is something to do, or carry its last result over at once. Units that make artifacts
      always run.
    default: run
  fail-on:
    description: >-
      Outcomes that fail the step, with commas between. A list takes the place of the default, but failed always counts.
      unpublished: documents were not applied, as a rollback holds them, or no pull request could be opened for them.
      stuck: a Unit waits for a person, since a run that was killed, or a state that a tool left, holds it. waiting: a
      Unit waits, for whatever reason. drift: the world differs; the operation verify, when it is named, always fails on
      that. destroy: a plan destroys or replaces resources, also approximately, or a changed Unit could not be planned;
      in a deployment, the Unit is blocked before its apply. unplanned: a changed Unit could not be planned.
    default: failed,unpublished,stuck
  reviewed-plan:
    description: >-
      What to do with a Unit whose plan does more than its merged pull requests showed: require blocks it, warn reports
      the difference, off compares nothing. Set it on the step that plans and on every step that deploys. Needs
      pull-requests read.
    default: off
  reviewed-plan-author:
    description: >-
      Account that posts the plan comments, such as my-app[bot]. The job's own token and the user of github-token are
      always trusted.
    default: ""
  plan-out:
    description: >-
      File to record the plan in, for the input reviewed of a later job.
    default: ""
  reviewed:
    description: >-
      Files written by plan-out, one per line, to use instead of pull requests. A Unit whose plan does more is blocked,
      unless reviewed-plan is warn.
    default: ""
  approve:
    description: >-
      Approval codes from the report of a blocked run, separated by commas. Accepted only on workflow_dispatch. The
      Receipt records who approved.
    default: ""
  plan-check:
    description: >-
      Shell command that checks each Unit's plan JSON, in a plan and before an apply. The JSON is on standard input and
      in the file that GITOPSCTR_PLAN_JSON names. A failure blocks the Unit.
    default: ""
  comment-mode:
    description: >-
      How a plan is shown on its pull request: update keeps one comment an environment up to date, recreate posts it
      anew at the end, off posts none. A converge after the merge says there what became of the plan, if the job has
      pull-requests write. Without permission to comment, the job summary has the plan.
    default: update
  allow-fork-plans:
    description: >-
      With "true", plans of pull requests from other repositories run drivers, and with them code of strangers. Without
      it their documents are resolved and compared only, and so are those of everything else that nobody vouches for:
      merge groups, comments, and events that do not say whose commit is checked out.
    default: "false"
  allow-unknown-source:
    description: >-
      With "true", operations are done although the event (such as repository_dispatch or merge_group) does not say
      whose commit is checked out, or the commit is on no branch. Set it only if everybody whose commit the workflow can
      check out may deploy. It never allows what is known to come from another repository.
    default: "false"
  drift-issue:
    description: >-
      With "true", verify keeps one issue for the environment that is open while Units have drifted. Needs issues write.
    default: "false"
  shards:
    description: >-
      For prepare, into how many groups without common dependencies the Units are split; see the output matrix.
    default: ""
  plan-json:
    description: >-
      For comment, the file with the plan to post, as the output plan-json of an earlier run named it.
    default: ""
  github-token:
    description: >-
      Token for the Git remote and for pull requests. It needs contents write, and pull-requests write for gated
      environments. The command line takes it from GITOPSCTR_TOKEN, GH_TOKEN or GITHUB_TOKEN.
    default: ${{ github.token }}
  template-token:
    description: >-
      Token that reads the repositories which StackTemplates are taken from, where github-token may not. The command
      line takes it from GITOPSCTR_TEMPLATE_TOKEN.
    default: ""
  signing-key:
    description: >-
      SSH private key, or the path of one, that signs the published commits. The command line takes it from
      GITOPSCTR_SIGNING_KEY.
    default: ""
  git-author-name:
    description: >-
      Author of the commits that the step publishes. The command line takes it from GITOPSCTR_GIT_AUTHOR_NAME.
    default: gitopsctr GitHub Action
  git-author-email:
    description: >-
      Address of that author. The command line takes it from GITOPSCTR_GIT_AUTHOR_EMAIL.
    default: 41898282+github-actions[bot]@users.noreply.github.com
  require-source-ref:
    description: >-
      Not supported, and refused when it is set. Let the job's if decide on github.ref.
    default: ""
  package-source:
    description: >-
      Has no effect, as the image carries the program. Accepted for compatibility, as are the other package inputs.
    default: ""
  package-version:
    description: >-
      Has no effect.
    default: ""
  package-repository:
    description: >-
      Has no effect.
    default: ""
  package-revision:
    description: >-
      Has no effect.
    default: ""

outputs:
  result:
    description: >-
      How the step ended, the worst of its operations. One of unchanged, clean, planned, published, proposed, stale,
      held, waiting, drifted, failed.
  reconciled:
    description: >-
      "true" when the step moved a branch, ran a driver that changed something or deleted a Unit, else "false"; also
      when it failed in the end.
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
      JSON list of the Units that wait.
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
      Address of the pull request, or empty.
  candidate-revision:
    description: >-
      From promote, the proposed commit; empty when it was published directly.
  source-desired-revision:
    description: >-
      From promote, the commit of the source environment's desired branch.
  active:
    description: >-
      From prepare, "true" when the environment has a desired state, else "false".
  matrix:
    description: >-
      From prepare with shards, a matrix for jobs that each converge the row's units.
  destroys:
    description: >-
      From plan, how many resources it would destroy or replace, and Units it would delete.
  changes:
    description: >-
      From plan and converge, a JSON object with how many resources are changed, by action: create, update, replace,
      destroy, forget, move and import.
  plan-json:
    description: >-
      From plan and verify with a report directory, the path of the whole result as JSON, relative to the workspace.
  json:
    description: >-
      From status and get, the answer as JSON on one line, up to 900 kB.
  comment-url:
    description: >-
      From plan, the address of the comment on the pull request; empty when there is none.

runs:
  using: docker
  image: Dockerfile
  entrypoint: /entrypoint.sh
