# shellcheck shell=bash disable=SC2154 # tools.sh sets tools_dir
# The tools of each suite that .ci/run runs, so that hack/install.sh can install them ahead of time. Source it after tools.sh.

need_actionlint() { need_prebuilt actionlint github.com/rhysd/actionlint/cmd/actionlint "$ACTIONLINT_VERSION"; }

# npm_package NAME VERSION: installs a package from npm, and prints its directory.
npm_package() {
    local name=${1#@}
    local prefix=$tools_dir/${name//\//-}-$2
    if [ ! -e "$prefix/complete" ]; then
        # The date pins its dependencies.
        npm install --prefix "$prefix" --before 2026-12-01 --ignore-scripts --no-audit --no-fund "$1@$2" >&2 || return
        touch "$prefix/complete"
    fi
    echo "$prefix/node_modules/$1"
}

# need_gitlab_runner: gitlab-ci-local, with the Node.js and the rsync that it needs.
need_gitlab_runner() {
    local package
    need rsync rsync && need_node && package=$(npm_package gitlab-ci-local "$GITLAB_CI_LOCAL_VERSION") || return
    export PATH=${package%/*}/.bin:$PATH
}

# need_expressions: GitHub's evaluator of workflow expressions. Its Node.js stays off PATH.
need_expressions() {
    GITOPSCTR_TEST_NODE=$(need_node && command -v node) || return
    GITOPSCTR_TEST_EXPRESSIONS=$(PATH=${GITOPSCTR_TEST_NODE%/*}:$PATH npm_package @actions/expressions "$ACTIONS_EXPRESSIONS_VERSION") || return
    export GITOPSCTR_TEST_NODE GITOPSCTR_TEST_EXPRESSIONS
}

tools_for_lint() {
    need shellcheck shellcheck
    need flock util-linux
    need rsync rsync
    # It refuses code of a newer Go than its own, so it is built here.
    need_go golangci-lint github.com/golangci/golangci-lint/v2/cmd/golangci-lint "v$GOLANGCI_LINT_VERSION"
    need_actionlint
    # Tags in golangci-lint's configuration or arguments are part of every key in its cache, so a run with other tags would analyze all
    # dependencies again.
    GOFLAGS+=" -tags=buildkit,e2e,gitea"
}

# The tools of hack/test.sh --all.
tools_for_test() {
    need git git
    need jq jq
    need ps procps
    need_terraform
    optional need_tofu
    optional need_terragrunt
    optional need_new_terraform
    optional need_providers
    optional need_attesters
    optional need_sops
    optional need_conftest
    optional need_actionlint
    optional need_expressions
    [ "${GITOPSCTR_TESTS:-}" != full ] || optional need_gitlab_runner
    optional need curl curl
    optional need openssl openssl
    optional need ssh openssh-client
    optional need ssh-keygen openssh-client
    optional need zsh zsh
    optional need fish fish
    [ -e /usr/share/bash-completion/bash_completion ] || optional install_package bash-completion
    python3 -c 'import yaml' 2>/dev/null || optional install_package python3-yaml
    export GITOPSCTR_TEST_TOOLS=all
}

tools_for_e2e() {
    need git git
    need curl curl
    need_node
    need_terraform
    need_terragrunt
    need_sops
    need_prebuilt act github.com/nektos/act "$ACT_VERSION"
    bash hack/with-docker.sh bash hack/image/base-images.sh
}

# The layouts pin their versions of pnpm and Yarn for Corepack. One of them needs an older Node.js.
tools_for_frontend() {
    need git git
    need_node
    command -v google-chrome >/dev/null || need chromium chromium
    need_go versitygw github.com/versity/versitygw/cmd/versitygw "$VERSITYGW_VERSION"

    local managers=$tools_dir/managers-$BUN_VERSION-$COREPACK_VERSION
    export npm_config_cache=$tools_dir/npm-cache
    # The package of Corepack has the commands pnpm and yarn.
    [ -x "$managers/bin/bun" ] || npm install --global --prefix "$managers" "bun@$BUN_VERSION" "corepack@$COREPACK_VERSION"
    export PATH=$managers/bin:$PATH COREPACK_HOME=$tools_dir/corepack

    (need_conda node "$OLD_NODE_VERSION" "nodejs=$OLD_NODE_VERSION") ||
        echo "without micromamba, Node.js 22 must be given in GITOPSCTR_TEST_NODE_22" >&2
    export GITOPSCTR_TEST_NODE_22=${GITOPSCTR_TEST_NODE_22:-$tools_dir/node-$OLD_NODE_VERSION/bin}
}

# The other programs in the packages of Gitea and OpenTofu stay off PATH.
tools_for_gitea() {
    need git git
    need_terraform
    need_node
    need_prebuilt act github.com/nektos/act "$ACT_VERSION"

    GITOPSCTR_ARTIFACT_LIBRARY=$(npm_package @actions/artifact "$ACTIONS_ARTIFACT_VERSION")
    export GITOPSCTR_ARTIFACT_LIBRARY

    export GITOPSCTR_GITEA GITOPSCTR_TOFU GITOPSCTR_PROVIDERS=
    GITOPSCTR_GITEA=$(need_conda gitea "$GITEA_VERSION" "gitea=$GITEA_VERSION"; command -v gitea) || {
        echo "Gitea is missing: install it or micromamba" >&2
        return 1
    }
    GITOPSCTR_TOFU=$(need_conda opentofu "$OPENTOFU_VERSION" "opentofu=$OPENTOFU_VERSION"; command -v tofu) || true
    if need_conda terraform-provider-archive 2.8.0 terraform-provider-archive=2.8.0; then
        GITOPSCTR_PROVIDERS=$tools_dir/terraform-provider-archive-2.8.0/plugins
    fi
}

tools_for_kube() {
    need git git
    need_terraform
    need_sops
    need jq jq
    need_kubernetes
    optional need_conftest
}

# The node has no route out, so this includes the tools of hack/with-cluster.sh.
tools_for_pods() {
    need git git
    need curl curl
    need openssl openssl
    need ip iproute2
    need containerd containerd
    need runc runc
    need busybox busybox-static
    [ -x /usr/lib/cni/bridge ] || install_package containernetworking-plugins
    command -v kubelet >/dev/null || need_conda kubelet "$KUBERNETES_VERSION" "kubernetes-node=$KUBERNETES_VERSION"
    need_kubernetes
}

# Sets mirror to a filesystem mirror of the example's providers.
tools_for_shop() {
    need git git
    need docker-registry docker-registry
    need pg_ctlcluster postgresql
    need_terraform
    need_node
    need_moto
    command -v google-chrome >/dev/null || need chromium chromium
    (need_conda providers aws-postgresql-random terraform-provider-aws=6.46.0 terraform-provider-postgresql=1.26.0 terraform-provider-random=3.9.0)
    mirror=$tools_dir/providers-aws-postgresql-random/plugins
    # The package files the PostgreSQL provider under its former namespace, and Terraform follows no link there.
    [ -d "$mirror/registry.terraform.io/cyrilgdn" ] || cp -Rl "$mirror/registry.terraform.io/hashicorp" "$mirror/registry.terraform.io/cyrilgdn"
    [ -e "$mirror/registry.opentofu.org" ] || ln -s registry.terraform.io "$mirror/registry.opentofu.org"
}
