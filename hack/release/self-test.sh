#!/usr/bin/env bash
# The steps of the Self-test workflow that are not the Action's. They work on a Project in a repository of its own, whose source branch
# is $SCRATCH, and whose environments are $SCRATCH-dev, $SCRATCH-prod and $SCRATCH-image. It has no workflow file, so the job's token may
# push it.
#   self-test.sh registry           starts a registry, and prints the variable SCRATCH_REGISTRY with its address
#   self-test.sh start              writes the Project
#   self-test.sh commit VERSION     pushes a version of its files
#   self-test.sh expect DEV PROD    fails unless the environments run these versions, or "none"
#   self-test.sh expect-image       fails unless the registry has the image
#   self-test.sh clean              deletes the branches that have $SCRATCH in their names
set -euo pipefail
cd "$(dirname "$0")/../.."
: "${SCRATCH:?}"
project=self-test

# remote_git ARGUMENT…: runs Git in the Project with the job's token, which it does not store.
remote_git() {
    # shellcheck disable=SC2016 # the helper reads the variable
    git -C "$project" -c credential.helper= -c credential.helper='!f() { echo username=x-access-token; echo "password=$GH_TOKEN"; }; f' "$@"
}

# The Action's container and the runner both reach the registry on Docker's default network. Its address is private, so it needs no HTTPS.
start_registry() {
    local container host
    container=$(docker run --detach registry:3)
    host=$(docker inspect --format '{{.NetworkSettings.Networks.bridge.IPAddress}}' "$container")
    curl --fail --silent --show-error --retry 10 --retry-delay 1 --retry-connrefused --output /dev/null "http://$host:5000/v2/"
    echo "SCRATCH_REGISTRY=$host:5000"
}

# write_environment NAME SPEC
write_environment() {
    local dir=$project/deployment/environments/$1
    mkdir -p "$dir/units"
    cat >"$dir/environment.yaml" <<END
apiVersion: gitopsctr.io/v1
kind: Environment
metadata: {name: $1}
spec: $2
END
}

# write_commands ENVIRONMENT: the Unit app reads its version from the Unit release, and writes both versions to a file in live.
write_commands() {
    local dir=$project/deployment/environments/$1
    cat >"$dir/units/release.yaml" <<'END'
apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata: {name: release}
spec:
  source: {path: files}
  commands:
    apply: |
      printf '{"version": "%s"}' "$(cat version)" >"$GITOPSCTR_OUTPUTS"
  observeOutputs: [version]
END
    cat >"$dir/units/app.yaml" <<'END'
apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata: {name: app}
spec:
  source: {path: files}
  inputs:
    RELEASE: {fromReceipt: {unit: release, pointer: /outputs/version}}
  commands:
    apply: echo "$(cat version) $RELEASE" >"$GITHUB_WORKSPACE/self-test/live/$GITOPSCTR_ENVIRONMENT"
END
}

# write_image ENVIRONMENT: the image has no base, so its build pulls nothing.
write_image() {
    mkdir "$project/image"
    printf 'FROM scratch\nCOPY Dockerfile /\n' >"$project/image/Dockerfile"
    cat >"$project/deployment/environments/$1/units/image.yaml" <<END
apiVersion: unit.gitopsctr.io/v1
kind: OciImages
metadata: {name: image}
spec:
  source: {path: image}
  build: {context: image, dockerfile: image/Dockerfile, platform: linux/amd64}
  publish:
    tags: [built]
    targets:
      main: {type: registry, repository: "${SCRATCH_REGISTRY:?}/self-test"}
END
}

start() {
    if [ ! -e host/checksums.txt ]; then
        echo "::error::this commit is not a release; enter a tag that the Release workflow has made"
        exit 1
    fi
    git init --quiet --initial-branch "$SCRATCH" "$project"
    git -C "$project" remote add origin "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
    mkdir "$project/files" "$project/live"
    echo /live/ >"$project/.gitignore"
    cat >"$project/gitopsctr.yaml" <<END
apiVersion: gitopsctr.io/v1
kind: Project
metadata: {name: self-test}
spec:
  effectLease: {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}
END
    write_environment "$SCRATCH-dev" '{}'
    write_environment "$SCRATCH-prod" "{promotion: {allowedSources: [$SCRATCH-dev]}, policy: {changesBy: promotion}}"
    write_environment "$SCRATCH-image" '{}'
    write_commands "$SCRATCH-dev"
    write_commands "$SCRATCH-prod"
    write_image "$SCRATCH-image"
}

commit() {
    echo "$1" >"$project/files/version"
    git -C "$project" add --all
    git -C "$project" -c user.name="gitopsctr self-test" -c user.email="41898282+github-actions[bot]@users.noreply.github.com" \
        commit --quiet --message "Release $1"
    remote_git push --quiet origin "$SCRATCH"
}

# expect_in ENVIRONMENT VERSION
expect_in() {
    local file=$project/live/$SCRATCH-$1 got="none none"
    [ ! -e "$file" ] || got=$(cat "$file")
    if [ "$got" != "$2 $2" ]; then
        echo "::error::$1 should run $2, but its files and its producer's output are: $got"
        exit 1
    fi
    echo "$1 runs $2"
}

expect_image() {
    local tags
    tags=$(curl --silent --show-error "http://${SCRATCH_REGISTRY:?}/v2/self-test/tags/list")
    if [[ $tags != *'"built"'* ]]; then
        echo "::error::the registry should have the image's tag, but its response is: $tags"
        exit 1
    fi
    echo "the registry has the image"
}

clean() {
    [ -d "$project/.git" ] || return 0
    # Each push deletes one branch, because a repository can limit their number.
    remote_git ls-remote --heads origin | while read -r _ ref; do
        if [[ $ref =~ $SCRATCH([^0-9]|$) ]]; then
            remote_git push origin --delete "$ref"
        fi
    done
}

case $1 in
registry) start_registry ;;
start) start ;;
commit) commit "$2" ;;
expect)
    expect_in dev "$2"
    expect_in prod "$3"
    ;;
expect-image) expect_image ;;
clean) clean ;;
*)
    echo "unknown step: $1" >&2
    exit 2
    ;;
esac
