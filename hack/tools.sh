# shellcheck shell=bash disable=SC2034 # the versions are used by the scripts that source this
# The tools that the checks need, with their versions. Sourced by the scripts beside it; installs what is missing.

ACTIONLINT_VERSION=v1.7.12
ACT_VERSION=v0.2.89
BUILDX_VERSION=0.34.1
COSIGN_VERSION=3.0.4
GOLANGCI_LINT_VERSION=v2.15.0
GORELEASER_VERSION=2.11.2
KUBERNETES_VERSION=1.34.3
NODE_VERSION=24.16.0
OPENTOFU_VERSION=1.11.5
SYFT_VERSION=1.44.0
VERSITYGW_VERSION=v1.8.0

tools_dir=${XDG_CACHE_HOME:-$HOME/.cache}/gitopsctr/tools

as_root() {
    if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo -n "$@"; fi
}

# optional COMMAND…: installs something that only some tests need. Those tests are skipped without it, except in CI.
optional() {
    "$@" && return
    if [ "${CI:-}" = true ]; then
        echo "'$*' failed, and CI needs every tool" >&2
        return 1
    fi
    echo "'$*' failed; the tests that depend on it are skipped" >&2
}

# install_package PACKAGE: installs a Debian package.
install_package() {
    echo "installing $1" >&2
    as_root apt-get update -qq >&2 &&
        as_root env DEBIAN_FRONTEND=noninteractive apt-get install -qq --yes --no-install-recommends "$1" >&2
}

# need COMMAND PACKAGE: installs Debian's PACKAGE unless COMMAND exists.
need() {
    command -v "$1" >/dev/null && return
    install_package "$2" && command -v "$1" >/dev/null && return
    echo "$1 is missing and the package $2 could not be installed; install it by hand" >&2
    return 1
}

# need_go NAME PACKAGE VERSION: builds a Go tool in a folder of its own, and puts it first on PATH.
need_go() {
    local bin=$tools_dir/$1-$3
    if [ ! -x "$bin/$1" ]; then
        echo "building $1 $3" >&2
        GOBIN=$bin GOFLAGS=-mod=mod go install "$2@$3" || return
    fi
    export PATH="$bin:$PATH"
}

# need_conda NAME VERSION PACKAGE…: conda-forge's build of programs, in a folder of its own that comes first on PATH. Fails without a
# word where there is no micromamba: the caller knows another way.
need_conda() {
    local dir=$tools_dir/$1-$2
    if [ ! -e "$dir/complete" ]; then
        command -v micromamba >/dev/null || return
        echo "installing $1 $2" >&2
        rm -rf "$dir"
        micromamba create --yes --quiet --prefix "$dir" --override-channels --channel conda-forge "${@:3}" >&2 || return
        touch "$dir/complete"
    fi
    export PATH="$dir/bin:$PATH"
}

# need_attesters: cosign and syft.
need_attesters() {
    need_conda attesters "$COSIGN_VERSION-$SYFT_VERSION" "cosign=$COSIGN_VERSION" "syft=$SYFT_VERSION"
}

# need_providers: a filesystem mirror of small Terraform providers, in GITOPSCTR_TEST_PROVIDERS. Nothing is added to PATH.
need_providers() {
    (need_conda providers local-null-random terraform-provider-local=2.9.0 terraform-provider-null=3.3.0 terraform-provider-random=3.9.0) || return
    export GITOPSCTR_TEST_PROVIDERS=$tools_dir/providers-local-null-random/plugins
}

# need_tofu: OpenTofu, for the tests of its own features.
need_tofu() {
    command -v tofu >/dev/null || need_conda opentofu "$OPENTOFU_VERSION" "opentofu=$OPENTOFU_VERSION"
}

# need_buildkit: buildkitd of the version that go.mod has, built from its module, and buildx of conda-forge.
need_buildkit() {
    need runc runc || return
    need_conda buildx "$BUILDX_VERSION" "docker-buildx=$BUILDX_VERSION" || return
    local version bin work status=0
    version=$(go list -m -f '{{.Version}}' github.com/moby/buildkit) || return
    bin=$tools_dir/buildkitd-$version
    if [ ! -x "$bin/buildkitd" ]; then
        echo "building buildkitd $version; this takes some minutes, once" >&2
        work=$(mktemp -d) || return
        ( # its module has exclusions, so that go install refuses it
            cd "$work" && go mod init buildkitd && GOFLAGS=-mod=mod go get "github.com/moby/buildkit/cmd/buildkitd@$version" &&
                CGO_ENABLED=0 GOFLAGS=-mod=mod nice go build -ldflags "-s -w -X github.com/moby/buildkit/version.Version=$version" \
                    -o "$bin/buildkitd" github.com/moby/buildkit/cmd/buildkitd
        ) >&2 || status=$?
        rm -rf "$work"
        [ "$status" -eq 0 ] || return "$status"
    fi
    export PATH="$bin:$PATH"
}

# need_node: Node.js 24 and its npm, where the node on PATH is another one.
need_node() {
    case $(node --version 2>/dev/null) in
    v24.*) command -v npm >/dev/null && return ;;
    esac
    need_conda node "$NODE_VERSION" "nodejs=$NODE_VERSION" && return
    echo "Node.js 24 is missing: install it, or micromamba, which this script gets it by" >&2
    return 1
}

# need_terraform: terraform or tofu; where there is neither, OpenTofu of the version that the image ships.
need_terraform() {
    command -v terraform >/dev/null && return
    need_tofu && return
    local version bin
    version=$(sed -n 's/^ARG TOFU_VERSION=//p' Dockerfile)
    bin=$tools_dir/tofu-$version
    if [ ! -x "$bin/tofu" ]; then
        echo "building OpenTofu $version; this takes some minutes, once" >&2
        mkdir -p "$bin"
        sh hack/build-tofu.sh "$version" "$bin/tofu" || return
    fi
    export PATH="$bin:$PATH"
}

# need_kubernetes: kube-apiserver and etcd; from conda-forge where there is micromamba, else built from its module, with Debian's etcd.
need_kubernetes() {
    need_conda kubernetes "$KUBERNETES_VERSION" "kubernetes-server=$KUBERNETES_VERSION" etcd && return
    local dir=$tools_dir/apiserver-$KUBERNETES_VERSION
    if [ ! -x "$dir/bin/kube-apiserver" ]; then
        echo "building kube-apiserver $KUBERNETES_VERSION; this takes some minutes, once" >&2
        build_apiserver "$dir/bin/kube-apiserver" || return
    fi
    export PATH="$dir/bin:$PATH"
    need etcd etcd-server
}

# build_apiserver FILE: its module cannot be installed by name, since it replaces the modules that are developed with it.
build_apiserver() {
    local work modules
    work=$(mktemp -d) || return
    (
        cd "$work" || exit
        printf 'package main\n\nimport (\n\t"os"\n\n\t"k8s.io/component-base/cli"\n\t"k8s.io/kubernetes/cmd/kube-apiserver/app"\n)\n\nfunc main() { os.Exit(cli.Run(app.NewAPIServerCommand())) }\n' >main.go
        go mod init apiserver
        modules=$(go mod download -json "k8s.io/kubernetes@v$KUBERNETES_VERSION" | sed -n 's/.*"GoMod": "\(.*\)",*/\1/p')
        sed -n 's|^[[:space:]]*\(k8s.io/[^ ]*\) v0.0.0$|\1|p' "$modules" | while read -r module; do
            go mod edit -replace "$module=$module@v0.${KUBERNETES_VERSION#1.}"
        done
        go get "k8s.io/kubernetes@v$KUBERNETES_VERSION"
        go mod tidy
        mkdir -p "$(dirname "$1")"
        CGO_ENABLED=0 nice go build -ldflags '-s -w' -o "$1" .
    ) >&2
    local status=$?
    rm -rf "$work"
    return $status
}
