# The steps and checks of scenarios. A step that fails ends the script. A check that fails is added to $LAB/failures.
environments=deployment/environments
template=deployment/stack-templates/service.yaml
saved=$LAB/saved # files that a scenario keeps across the upgrade

gitopsctr() {
	echo "\$ gitopsctr $*" >&2
	echo "gitopsctr $*" >"$LAB/last"
	command gitopsctr "$@" >&2
}

# Steps in the source repository

version() { # VERSION DIRECTORY...
	new=$1
	shift
	for directory; do
		mkdir -p "services/$directory"
		echo "$new" >"services/$directory/version"
	done
}
edit() { # FILE OLD NEW: replaces a pattern, which must occur
	grep -q "$2" "$1"
	sed "s|$2|$3|" "$1" >"$LAB/edited"
	cp "$LAB/edited" "$1"
}
terraform_unit() { # UNIT TYPE: adds a Unit of terraform.sh to dev, with one resource of that type
	mkdir -p module
	printf 'terraform {\n  backend "consul" {}\n}\nvariable "v" {}\noutput "v" { value = var.v }\n' >module/main.tf
	cat >"$environments/dev/units/$1.yaml" <<-END
		apiVersion: unit.gitopsctr.io/v1
		kind: Terraform
		metadata: {name: $1}
		spec: {source: {path: module}, terraform: {backend: {path: dev-$1.$2}, variables: {v: one}, observeOutputs: [v]}}
	END
}
real_terraform() { # replaces terraform.sh with the real tool, whose one state is $saved/state
	rm "$LAB/bin/terraform"
	export CHECKPOINT_DISABLE=1 TF_CLI_ARGS_init="-backend-config=path=$saved/state"
}
real_unit() { # LINE...: pushes the Unit real of dev, with these lines in its module
	mkdir -p real
	printf '%s\n' 'terraform {' 'backend "local" { path = "/replaced" }' '}' "$@" >real/main.tf
	cat >"$environments/dev/units/real.yaml" <<-END
		apiVersion: unit.gitopsctr.io/v1
		kind: Terraform
		metadata: {name: real}
		spec: {source: {path: real}, terraform: {backend: {}, variables: {}, observeOutputs: []}}
	END
	push
}
push() {
	git add --all
	git commit --quiet --message=change
	git push --quiet origin HEAD
}
mark() { # NAME: tags the source commit as NAME, and the desired commits as dev-NAME and prod-NAME, in the clone
	git fetch --quiet
	git update-ref --stdin <<-END
		create refs/tags/$1 HEAD
		create refs/tags/dev-$1 origin/gitopsctr/desired/dev
		create refs/tags/prod-$1 origin/gitopsctr/desired/prod
	END
}
gate() { # ENVIRONMENT: requires pull requests, each of which covers a whole chain
	edit "$environments/$1/environment.yaml" 'changeGate: none' 'changeGate: pullRequest'
	edit "$environments/$1/environment.yaml" 'policy: {' 'policy: {gateCovers: chain, '
	push
}
collect_garbage() { # removes the commits that no ref of the remote retains, and continues in a new clone without a cache
	git push --quiet --tags
	git -C "$LAB/remote" gc --quiet --prune=now
	cd "$LAB"
	rm -rf clone .cache
	git clone --quiet --template= remote clone
	cd clone
}

# Steps of gitopsctr

converge() { # ENVIRONMENT FLAG...
	gitopsctr converge --yes --environment "$@"
}
deploy_published() { # ENVIRONMENT FLAG...: converges without documents
	converge "$@" --authored=false
}
promote() { # FLAG...
	gitopsctr promote --from-environment dev --to-environment prod --authored "$@"
}
publish_release() { # FLAG...: promotes, with a reviewed plan if the project requires one
	if [ "$PROJECT" != head ]; then
		promote --plan --out "$LAB/release.json" "$@"
		promote --reviewed "$LAB/release.json" "$@"
	else
		promote "$@"
	fi
}
release() { # FLAG...: promotes and deploys
	publish_release "$@"
	converge prod
}
roll_back() { # ENVIRONMENT MARK FLAG...
	environment=$1 revision=$(git rev-parse "$1-$2")
	shift 2
	gitopsctr rollback --environment "$environment" --to-desired-revision "$revision" --reason errors "$@"
}
hold() { # ENVIRONMENT FLAG...
	gitopsctr hold --reason freeze --environment "$@"
}
lift_hold() { # ENVIRONMENT FLAG...
	gitopsctr lift-hold --environment "$@"
}
name_services() { # sets services: named in the project independent, and releases v2 of cron, which reads net like the worker
	for stage in dev prod; do
		edit $environments/$stage/environment.yaml 'services: independent' 'services: named'
		sed 's/worker/cron/g' $environments/dev/units/worker.yaml >$environments/$stage/units/cron.yaml
	done
	version v2 cron
	push
	converge dev
	release
}
job() { # EVENT OPERATION ENVIRONMENT: runs a job of the workflow for $LAB/event. It writes $LAB/summary.
	GITHUB_ACTIONS=true GITHUB_WORKSPACE=$PWD GITHUB_REF=refs/heads/main GITHUB_SHA=$(git rev-parse HEAD) GITHUB_OUTPUT=$LAB/outputs \
		GITHUB_EVENT_NAME=$1 GITHUB_EVENT_PATH=$LAB/event GITHUB_STEP_SUMMARY=$LAB/summary GITOPSCTR_STAGES="${stages:-dev prod}" \
		INPUT_OPERATION=$2 INPUT_ENVIRONMENT=${3:-} gitopsctr action
}
preview() { # OPERATION ENVIRONMENT CODE: runs the job route of a manual run
	printf '{"repository": {"default_branch": "main"}, "inputs": {"operation": "%s", "environment": "%s", "approve": "%s"}}' "$@" >"$LAB/event"
	job workflow_dispatch route
}
plan_promotion() { # OPERATION ID [CODE]: runs the job plan-promotion of a manual run for prod
	printf '{"repository": {"default_branch": "main"}, "inputs": {"operation": "%s", "environment": "prod", "id": "%s", "approve": "%s"}}' "$@" >"$LAB/event"
	(export INPUT_PLAN=true && job workflow_dispatch deliver)
}
deliver_push() { # ENVIRONMENT: runs its job for a push
	echo '{"repository": {"default_branch": "main"}}' >"$LAB/event"
	job push deliver "$1"
}
fail_with() { # CONDITION UNIT VALUE: deploys a new value of a Terraform Unit in dev, under a condition of terraform.sh
	edit "$environments/dev/units/$2.yaml" 'v: [a-z]*' "v: $3"
	push
	touch "$LAB/$1"
	if converge dev; then fail "$2 did not fail"; fi
	rm "$LAB/$1"
}
fail_repair() { # UNIT: changes the live value of a Terraform Unit in dev, and fails to repair it
	echo drifted >"$LAB/live/dev-$1.x"
	touch "$LAB/fail"
	if converge dev --repair-drift; then fail "$1 did not fail"; fi
	rm "$LAB/fail"
}
check_candidate() { # ENVIRONMENT: runs the required check on the only open candidate, and sets base and head
	git fetch --quiet --prune
	base=$(git rev-parse "origin/gitopsctr/desired/$1")
	head=$(git for-each-ref --no-merged "$base" --format='%(objectname)' "refs/remotes/origin/gitopsctr/candidates/$1")
	git checkout --quiet "$head"
	verdict=0
	gitopsctr check-candidate --head "$head" --base "$base" || verdict=$?
	git checkout --quiet main
	return $verdict
}
merge_candidate() { # ENVIRONMENT: checks and merges the only open candidate
	check_candidate "$1"
	merge_checked "$1"
}
merge_checked() { # ENVIRONMENT: merges the candidate of check_candidate
	merge=$(git commit-tree -m 'Merge pull request' -p "$base" -p "$head" "$head^{tree}")
	git push --quiet origin "$merge:refs/heads/gitopsctr/desired/$1"
}
blocked() { # UNIT STEP...: runs a step that must fail, and saves the Unit's approval code in $saved/code
	unit=$1
	shift
	if "$@" 2>"$LAB/blocked"; then fail "$unit was not blocked"; fi
	cat "$LAB/blocked" >&2
	grep -o "$unit:[0-9a-f]\{8,\}" "$LAB/blocked" | tail -n 1 | grep . >"$saved/code"
}

# Conditions that use a candidate, a plan or a code of the recorded release. That of the last release must pass. An older one may be refused.

passes() { # REFUSAL STEP...: a step that fails must print the pattern REFUSAL, and run no Unit
	refusal=$1
	shift
	outcome=0
	"$@" 2>"$LAB/refusal" || outcome=$?
	cat "$LAB/refusal" >&2
	[ $outcome -ne 0 ] || return 0
	[ "$RECORDED_BY" != "$LAST_RELEASE" ] || fail "the work of the last release was refused"
	grep -q "$refusal" "$LAB/refusal" || fail "the error lacks: $refusal"
	ran
	return 1
}
passes_or_moves_nothing() { # REFUSAL STEP...: a step that fails must also move no branch
	unmoved=$(git -C "$LAB/remote" for-each-ref)
	if passes "$@"; then return 0; fi
	[ "$(git -C "$LAB/remote" for-each-ref)" = "$unmoved" ] || fail "a refused step moved a branch"
	return 1
}
publishes_saved_plan() { # FILE: publishes the plan of a proven promotion to prod
	passes_or_moves_nothing 'made it by other rules' gitopsctr promote --to-environment prod --reviewed "$saved/$1" || return 1
	grep -q '"rules": 1' "$saved/$1" || fail "a plan of other rules was published"
}
merges_saved_candidate() { # ENVIRONMENT: merges the open candidate, or deletes its branch if it is refused
	if passes_or_moves_nothing 'propose it again' check_candidate "$1"; then
		merge_checked "$1" || fail "the merge failed"
		return 0
	fi
	git push --quiet --delete origin "$(git for-each-ref --points-at "$head" --format='%(refname:lstrip=3)' refs/remotes/origin)"
	return 1
}

# Checks

fail() { # MESSAGE
	echo "after $(cat "$LAB/last"): $1" | tee -a "$LAB/failures" >&2
}
stores() { # BRANCH PATTERN: a file on a branch below gitopsctr/ has the pattern
	git -C "$LAB/remote" grep --quiet "$2" "gitopsctr/$1" || fail "$1 lacks $2"
}
ran() { # LINE...: exactly these runs happened since the last check, in any order
	[ $# -gt 0 ] || [ -s "$LAB/effects" ] || return 0
	want=$(printf '%s\n' "$@" | sed '/^$/d' | sort) got=$(sort "$LAB/effects")
	[ "$got" = "$want" ] || fail "$(printf 'other Units ran\nwant:\n%s\ngot:\n%s' "$want" "$got")"
	: >"$LAB/effects"
}
only_from() { # RELEASE LINE...: prints further lines for ran, if that release recorded the scenario
	[ "$1" = "$RECORDED_BY" ] || return 0
	shift
	printf '%s\n' "$@"
}
changes_nothing() { # STEP...: the step runs no Unit and moves no branch
	branches=$(git -C "$LAB/remote" for-each-ref)
	"$@"
	ran
	branches_now=$(git -C "$LAB/remote" for-each-ref)
	[ "$branches_now" = "$branches" ] || fail "branches changed: $(echo "$branches_now" | grep -vxF "$branches")"
}
settled() { # ENVIRONMENT...: each is clean, and its scheduled run changes nothing
	for name; do
		changes_nothing converge "$name"
		gitopsctr status --exit-code --environment "$name" || fail "$name is not clean"
	done
}
