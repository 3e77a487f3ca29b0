# shellcheck shell=bash disable=SC2034 # the versions are used by the scripts that source this
# The tools that the checks need, with their versions. Sourced by the scripts of hack/; installs what is missing.

ACTIONS_ARTIFACT_VERSION=2.3.2 # the library of actions/upload-artifact@v4
ACTIONS_EXPRESSIONS_VERSION=0.3.61
ACTIONLINT_VERSION=1.7.12
ACT_VERSION=0.2.87
BUILDX_VERSION=0.34.1
BUN_VERSION=1.5.0
CONFTEST_VERSION=0.68.0
COREPACK_VERSION=0.36.0
COSIGN_VERSION=3.0.4
GITEA_VERSION=1.25.5
GITLAB_CI_LOCAL_VERSION=4.75.1
GOLANGCI_LINT_VERSION=2.16.0
GORELEASER_VERSION=2.11.2
HELM_VERSION=4.2.0
KUBERNETES_VERSION=1.34.3
KUSTOMIZE_VERSION=5.8.1
NODE_VERSION=26.10.0
OLD_NODE_VERSION=22.22.3
OLD_TERRAFORM_VERSION=1.11.4 # on PATH in the workflows; some tests also run TERRAFORM_VERSION
OPENTOFU_VERSION=1.11.5
SOPS_VERSION=3.13.1
SYFT_VERSION=1.44.0
TERRAFORM_VERSION=1.15.5
TERRAGRUNT_VERSION=1.0.6
VERSITYGW_VERSION=v1.8.0

# As in README's build and in releases. With cgo, Kustomize's plugin support keeps the linker
# from removing unused code.
export CGO_ENABLED=0

# golangci-lint runs vet. Inside go test it has other flags, and would analyze all dependencies again.
GOFLAGS=$(go env GOFLAGS)
[[ $GOFLAGS == *-vet=* ]] || GOFLAGS+=" -vet=off"

# Tests compile and link faster without the data for debuggers, and all clones share compiled packages that do not name their directory.
# README's two commands keep Go's defaults, so that they share compiled packages with each other.
readme_flags=$GOFLAGS
[[ $GOFLAGS == *-gcflags=* ]] || GOFLAGS+=" -gcflags=all=-dwarf=false"
[[ $GOFLAGS == *-trimpath* ]] || GOFLAGS+=" -trimpath"
export GOFLAGS

# Most processes here are short Go programs, such as the compiler and terraform, that spend much of their time collecting garbage.
export GOGC=${GOGC:-400} GOMEMLIMIT=${GOMEMLIMIT:-2GiB}

tools_dir=${XDG_CACHE_HOME:-$HOME/.cache}/gitopsctr/tools

# compile_tests FLAG… PACKAGE…: fills the build cache for go test, without linking. The compiler then rarely collects garbage.
compile_tests() {
    GOGC=1600 go list -export -deps -test "$@" >/dev/null
}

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

# need_conda NAME VERSION PACKAGE…: installs packages from conda-forge and puts them first on PATH. Without micromamba it fails
# silently, so that the caller can fall back.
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

# need_prebuilt NAME PACKAGE VERSION: a Go tool from conda-forge, or built from its module on a machine without micromamba.
need_prebuilt() {
    need_conda "$1" "$3" --no-deps "$1=$3" || need_go "$1" "$2" "v$3"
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

# need_sops: sops, for the tests of encrypted files.
need_sops() {
    command -v sops >/dev/null || need_conda sops "$SOPS_VERSION" "go-sops=$SOPS_VERSION"
}

# need_conftest: conftest, for the recipe about policies.
need_conftest() {
    need_conda conftest "$CONFTEST_VERSION" "conftest=$CONFTEST_VERSION"
}

# need_terragrunt: Terragrunt, without the terraform that its package depends on.
need_terragrunt() {
    command -v terragrunt >/dev/null || need_conda terragrunt "$TERRAGRUNT_VERSION" --no-deps "terragrunt=$TERRAGRUNT_VERSION"
}

# need_new_terraform: a recent Terraform for the tests of its own features, in GITOPSCTR_TEST_NEW_TERRAFORM. Nothing is added to PATH.
need_new_terraform() {
    (need_conda terraform "$TERRAFORM_VERSION" "terraform=$TERRAFORM_VERSION") || return
    export GITOPSCTR_TEST_NEW_TERRAFORM=$tools_dir/terraform-$TERRAFORM_VERSION/bin/terraform
}

# need_moto: a server with the APIs of AWS.
need_moto() {
    command -v moto_server >/dev/null || need_conda moto 5.1.22 moto=5.1.22 flask flask-cors
}

# need_newest PACKAGE: the newest release of a package, first on PATH.
need_newest() {
    need_conda "$1" "newest-$(date +%F)" --no-deps "$1"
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

# need_node: installs Node.js 26 and npm, unless that version is on PATH.
need_node() {
    case $(node --version 2>/dev/null) in
    v26.*) command -v npm >/dev/null && return ;;
    esac
    need_conda node "$NODE_VERSION" "nodejs=$NODE_VERSION" && return
    echo "Node.js 26 is missing: install it or micromamba" >&2
    return 1
}

# need_terraform: terraform or tofu; where there is neither, OpenTofu from conda-forge or from its release site.
need_terraform() {
    command -v terraform >/dev/null || need_tofu || download_tofu
}

# download_tofu: the product's own download, which verifies the signed checksums.
download_tofu() {
    local bin=$tools_dir/tofu-v$OPENTOFU_VERSION
    if [ ! -x "$bin/tofu" ]; then
        echo "downloading OpenTofu $OPENTOFU_VERSION" >&2
        mkdir -p "$bin"
        go run ./internal/driver/terraform/download/gettofu -mirror "${GITOPSCTR_TEST_TOFU_MIRROR:-}" -key "${GITOPSCTR_TEST_TOFU_KEY:-}" \
            "$OPENTOFU_VERSION" "$bin/tofu" || {
            echo "OpenTofu could not be downloaded: install OpenTofu, Terraform or micromamba" >&2
            return 1
        }
    fi
    export PATH="$bin:$PATH"
}

# need_kubernetes: a control plane, and the clients with which the driver is compared. KUSTOMIZE_VERSION matches the library.
need_kubernetes() {
    need_conda kubernetes "$KUBERNETES_VERSION-$HELM_VERSION-$KUSTOMIZE_VERSION" etcd "kubernetes-server=$KUBERNETES_VERSION" \
        "kubernetes-client=$KUBERNETES_VERSION" "kubernetes-helm=$HELM_VERSION" "kustomize=$KUSTOMIZE_VERSION" && return
    type etcd kube-apiserver kube-controller-manager kubectl helm kustomize >/dev/null 2>&1 && return
    echo "install micromamba, or etcd, kube-apiserver, kube-controller-manager, kubectl, Helm 4 and kustomize" >&2
    return 1
}
