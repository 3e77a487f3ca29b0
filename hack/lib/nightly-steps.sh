# shellcheck shell=bash disable=SC2154 # runner.sh sets run_dir
# The steps that take too long for every change. They run with reduced counts and fixed seeds, unless NIGHTLY=true.

is_nightly() { [ "${NIGHTLY:-}" = true ]; }

# sized REDUCED NIGHTLY: prints the value for this run.
sized() { if is_nightly; then echo "$2"; else echo "$1"; fi; }

# first_seed: prints a seed beyond those of the required steps.
first_seed() { sized 1000 "$(date +%s)000"; }

step_frontend() { bash hack/suites/frontend.sh -v; }
step_shop() { bash hack/suites/shop.sh -v; }

step_faults() {
    GITOPSCTR_TESTS=full go test -timeout 80m -v ./test/faults \
        -soak "$(sized 30 800)" -chaos "$(sized 6 350)" -seed "$(first_seed)"
}

# Replays every recording of every release, and the workflows of the last one. The required steps replay one recording for each shape of
# stored data, and so can miss a changed digest.
step_releases() {
    export GITOPSCTR_TESTS=full
    use_memory_for_temporary_files
    bash hack/test.sh --package test/releases
    bash hack/test.sh --package test/workflows
    bash hack/with-cluster.sh bash hack/test.sh --all ./test/releases -run TestCluster
}

# The property tests, with all their fixed seeds. A package that has more tests at the level full needs a step here.
step_model() {
    use_memory_for_temporary_files
    GITOPSCTR_TESTS=full bash hack/test.sh --all -tags light ./internal/{deploy/runner,engine,notify,report/markdown}/... \
        ./test/{checkouts,differential,model,moves,questions,stages}
}

step_model-seeds() {
    use_memory_for_temporary_files
    go test -tags light -timeout 320m ./test/model -sequences "$(sized 5 2000)" -seed "$(first_seed)"
    GITOPSCTR_TESTS=long go test -tags light -timeout 40m ./test/stages -run TestPredictionsComeTrue \
        -sequences "$(sized 2 40)" -seed "$(first_seed)"
}

step_differential() {
    need_tofu
    need_conda terraform "$TERRAFORM_VERSION" "terraform=$TERRAFORM_VERSION"
    go test -timeout 80m ./test/differential -seeds "$(sized 3 200)" -seed "$(first_seed)"
}

step_pull-requests() { bash hack/test.sh --all ./test/pullrequests -seeds "$(sized 3 45)" -pulls "$(sized 4 12)" -seed "$(first_seed)"; }

# The reduced form has the fixed seeds of the level full. The jobs mostly wait to check their comments, so many histories run at once.
step_incidents() {
    use_memory_for_temporary_files
    GITOPSCTR_TESTS=full bash hack/test.sh --all -tags light ./test/incidents -parallel 8 -seed "$(sized 1 "$(first_seed)")"
}

# New releases of the tools, before users meet them. Tests run terraform if PATH has it, and otherwise tofu.
step_newest-terraform() { test_newest terraform; }
step_newest-tofu() {
    tools_for_test
    hide_program terraform
    # Some tests need Terraform itself, and in CI they would fail without it. The step above runs them.
    unset CI
    test_newest opentofu
}

# test_newest PACKAGE: runs the tests that use Terraform with the newest releases of the package and of Terragrunt.
test_newest() {
    export GITOPSCTR_TESTS=long
    need_newest "$1"
    need_newest terragrunt
    if is_nightly; then
        local status=0
        bash hack/test.sh --all -tags light ./internal/driver/terraform/... || status=$?
        GITOPSCTR_TESTS=full bash hack/test.sh --all -tags light ./test/scripts || status=$?
        return "$status"
    else
        bash hack/test.sh --all -tags light ./test/scripts -subjects drift,terraform,terragrunt
    fi
}

# hide_program NAME: replaces each directory of PATH that has the program by one with links to its other files.
hide_program() {
    local directories i links
    IFS=: read -ra directories <<<"$PATH"
    for i in "${!directories[@]}"; do
        [ -e "${directories[i]}/$1" ] || continue
        links=$(mktemp -d "$run_dir/path.XXXXXX")
        ln -s "${directories[i]}"/* "$links"
        rm "$links/$1"
        directories[i]=$links
    done
    PATH=$(IFS=:; echo "${directories[*]}")
}

step_first-converge() { go test -v -short="$(sized true false)" -run - -bench FirstConverge -benchtime 1x -timeout 80m ./test/bench; }
step_coverage() { bash hack/test.sh --cover; }
step_estate() { bash hack/suites/estate.sh; }
step_schema-cache() { bash hack/suites/schema-cache.sh; }
step_fuzz() { bash hack/suites/fuzz.sh "$(sized 2000x 3m)"; }

# Only root can start buildkitd.
step_images() { as_root env "PATH=$PATH" CI=true bash hack/suites/images.sh; }

# The script rewrites the expected manifests with helm, so a difference shows as a changed file.
step_helm-charts() {
    bash hack/suites/helm-charts.sh
    git diff --exit-code -- internal/driver/kube/chart/testdata
}

# .ci/run --full leaves these out. The first downloads public charts, and the others compile every dependency again.
step_helm-releases() { bash hack/suites/helm-releases.sh; }
step_race-all() { bash hack/with-docker.sh bash hack/with-cluster.sh bash hack/test.sh --race; }
step_archive() { bash hack/release/check.sh linux/amd64; }

# Its result depends on the releases of the day, so .ci/run --full leaves it out too.
step_newest-schema-cache() {
    need_providers
    need_newest terraform
    need_newest opentofu
    need_newest terragrunt
    GITOPSCTR_TEST_NEWEST_TOOLS=true bash hack/suites/schema-cache.sh
}

# It asks Go's vulnerability database, so .ci/run --full leaves it out too.
step_vulnerabilities() {
    need_go govulncheck golang.org/x/vuln/cmd/govulncheck v1.11.0
    govulncheck .
}

# A kubelet needs root. This one also needs cgroups v1, so neither .ci/run --full nor the nightly workflow runs it.
step_pods() { as_root env "PATH=$PATH" CI=true bash hack/suites/pods.sh -test.v; }
