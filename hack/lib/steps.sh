# shellcheck shell=bash
# The steps that every change must pass. .ci/run calls step_NAME in a subshell. Each step installs its own tools.

# with_engine COMMAND…: runs tests that build images, and makes them fail without a Docker daemon.
with_engine() { GITOPSCTR_TEST_DOCKER=1 bash hack/with-docker.sh "$@"; }

# These two prepare the others, so that concurrent steps neither install nor compile the same thing.
step_tools() { bash hack/install.sh lint test frontend gitea kube shop e2e; }
step_compile() { compile_tests ./...; }

step_lint() { bash hack/lint.sh; }

# README's command. With all tools installed, it skips no test for a missing one.
step_test() {
    tools_for_test
    with_engine bash hack/test.sh
}

# The step slow-long runs these tests.
slow_long_tests='^Test(Chaos|Contention|Faults|Kill.*|ProductionGetsOnlyWhatPassed|Soak)$'

# The package tests that need the complete build, the tests that -short reduces, and the suites without a step of their own.
step_long() {
    local files tests packages
    mapfile -t packages < <(complete_packages)
    with_engine bash hack/test.sh --all -short "${packages[@]}"
    bash hack/test.sh --all -tags light -run '^TestLightBuild$' ./test/scripts

    mapfile -t files < <(git grep --files-with-matches 'testing\.Short()' -- internal schemas)
    tests=$(sed -En 's/^func (Test[A-Za-z0-9_]+).*/\1/p' "${files[@]}" | paste -sd '|' -)
    packages=("${files[@]%/*}")
    # hack/lint.sh runs the skipped test, which only checks types.
    bash hack/test.sh --all -run "^($tests)\$" -skip '^TestProgramFitsOtherSystems$' "${packages[@]/#/./}"

    mapfile -t packages < <(go list ./test/... | grep -Ev '/(bench|frontend|kube|model|releases|scripts|shop)$')
    bash hack/test.sh --all -skip "$slow_long_tests" "${packages[@]}"
}

# The scripts that README's command leaves out, apart from those of the step slow-scripts.
step_scripts() { with_engine bash hack/test.sh --all ./test/scripts; }

step_releases() { bash hack/test.sh --all ./test/releases; }

# The packages in which goroutines share state. The detector compiles all dependencies again, so the drivers that import the
# Kubernetes, Helm or BuildKit libraries get it only in the step race-all. The step slow-race has the packages that it slows most.
step_race() {
    bash hack/test.sh --race -short \
        ./internal/base/{outfile,parallel,pause} ./internal/cmd/action ./internal/deploy/runner/... ./internal/driver \
        ./internal/driver/terraform/schemacache ./internal/forge ./internal/git/transport \
        ./internal/project/{authored,source} ./internal/report ./internal/state/observed
    # The converge loop, with concurrent Units and jobs. The skipped tests take it through more sequences.
    bash hack/test.sh --race ./test/model -sequences 2 -skip '^(TestConnectedServices|TestProvenPromotions|TestRegressionSeeds|TestServicesAreIndependent)$'
}

# The step slow-NAME runs the tests that the step NAME skips.
slow_frontend_tests='^TestLayouts$'
slow_shop_tests='^TestApplicationTutorial$'
slow_kube_tests='^Test(ApplicationContract|ManyObjects|RandomMoves)$'
slow_e2e_tests='^Test(CancellationSavesRecoveryFiles|ContainerDownloadsTools|HostVariantChoosesItsBinary|InstalledProgramRunsTheDemo'
slow_e2e_tests+='|PreviewOfPullRequest|RejectedStateIsUploaded|ReleasedRefsPinTheImage|ShardsDeliver)$'
step_frontend() { bash hack/suites/frontend.sh -v -skip "$slow_frontend_tests"; }
step_shop() { bash hack/suites/shop.sh -v -skip "$slow_shop_tests"; }
step_kube() { SKIP=$slow_kube_tests bash hack/suites/kube.sh -v; }
step_e2e() { bash hack/suites/e2e.sh -v -skip "$slow_e2e_tests"; }

# The step forge runs the other tests on Gitea.
workflow_tests='^TestCreatedWorkflow$'
step_workflow() { bash hack/suites/gitea.sh -v -run "$workflow_tests"; }
