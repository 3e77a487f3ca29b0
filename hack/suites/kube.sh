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

if [ -z "${GITOPSCTR_TEST_KUBECONFIG:-}" ]; then
    compile_tests ./test/kube # before the servers compete for the processors
    exec bash hack/with-cluster.sh bash hack/suites/kube.sh "$@"
fi

# The tests mostly wait for controllers, so more of them run at once than there are processors.
GITOPSCTR_TESTS=${GITOPSCTR_TESTS:-long} go test ./test/kube -count=1 -parallel 6 -timeout 40m "$@"
