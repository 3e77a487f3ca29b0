# shellcheck shell=bash
# The steps that every change must pass. .ci/run calls step_NAME in a subshell. Each step installs its own tools.
# A step selects packages and a level. Each test says itself to which level it belongs.

# These two prepare the others, so that concurrent steps neither install nor compile the same thing.
step_tools() { bash hack/install.sh lint test gitea kube e2e; }
step_compile() { compile_tests ./...; }

step_lint() { bash hack/lint.sh; }

# README's command, with the long tests and all tools.
step_test() {
    tools_for_test
    use_memory_for_temporary_files
    GITOPSCTR_TESTS=long bash hack/test.sh
}

# The other packages and suites that need only the light build.
step_suites() {
    local packages status=0
    mapfile -t packages < <(other_light_packages)
    use_memory_for_temporary_files
    GITOPSCTR_TESTS=long bash hack/test.sh --all -tags light "${packages[@]}" || status=$?
    GITOPSCTR_TESTS=long bash hack/suites/scenarios.sh || status=$?
    return "$status"
}

# The tests that need the complete build, a Docker daemon or a cluster.
step_drivers() {
    local packages
    mapfile -t packages < <(complete_packages)
    use_memory_for_temporary_files
    GITOPSCTR_TEST_COMPLETE_ONLY=true bash hack/with-docker.sh bash hack/with-cluster.sh \
        bash hack/test.sh --all "${packages[@]}"
}

step_kube() {
    use_memory_for_temporary_files
    bash hack/suites/kube.sh
}

step_e2e() { bash hack/suites/e2e.sh -v; }
step_forge() { bash hack/suites/gitea.sh -v; }

# The quick tests of the packages in which goroutines share state. The detector compiles all dependencies again, so the drivers that
# import the Kubernetes, Helm or BuildKit libraries get it only in the step race-all. The tests of the runner's other packages
# start no goroutine; a converge runs that code concurrently. The level full adds the engine's other tests and those of the Action.
step_race() {
    local packages=(./internal/base/parallel ./internal/deploy/runner{,/checkout} ./internal/driver ./internal/driver/terraform/schemacache
        ./internal/forge ./internal/git/{push,transport} ./internal/project/{authored,source} ./internal/report ./internal/state/observed)
    use_memory_for_temporary_files
    if [ "$GITOPSCTR_TESTS" = full ]; then
        GITOPSCTR_TESTS='' bash hack/test.sh --race "${packages[@]}" ./internal/cmd/action ./internal/engine
        return
    fi
    GITOPSCTR_TESTS='' bash hack/test.sh --race "${packages[@]}"
    GITOPSCTR_TESTS='' bash hack/test.sh --race ./internal/engine -run Converge
}
