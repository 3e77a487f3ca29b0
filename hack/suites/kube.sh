#!/usr/bin/env bash
# Tests KubernetesManifests and HelmRelease against etcd, kube-apiserver and kube-controller-manager on loopback, and compares them
# with kubectl, helm and kustomize. Arguments go to go test. The benchmark: bash hack/suites/kube.sh -run '^$' -bench . -benchtime 5x
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

tools_for_kube

read -ra packages <<<"${PACKAGES:-./test/kube ./test/releases}"
if [ -z "${GITOPSCTR_TEST_KUBECONFIG:-}" ]; then
    compile_tests "${packages[@]}" # before the servers compete for the processors
    exec bash hack/with-cluster.sh bash hack/suites/kube.sh "$@"
fi

# These tests of test/releases need no cluster, and have their own step in .ci/run. The names are exact, because test/kube has similar ones.
without_cluster='^Test(Releases|ReleasesInScenarios|ReleasesNeedNoDeployment|ReleasesPromoteAndRollBack|ReleasesWorkflow|RollbackWithoutHold)$'

# The tests mostly wait for controllers, so more of them run at once than there are processors. SKIP is a pattern of further tests to skip.
go test "${packages[@]}" -count=1 -parallel 6 -timeout 20m -skip "$without_cluster${SKIP:+|$SKIP}" "$@"
go test ./test/scripts -count=1 -run '^(TestDriverContract|TestValuesArriveUnchanged)$/(Kubernetes|Helm)' "$@"
