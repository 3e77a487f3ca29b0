#!/usr/bin/env bash
# Installs, upgrades, rolls back and uninstalls charts with HelmRelease and with helm, and compares the results.
# DIRECTORY holds NAME/old.tgz, NAME/new.tgz and optionally NAME/values.yaml and NAME/patches.yaml, a list in flow style.
# Without it, public charts are downloaded. Further arguments go to go test.
#
#   hack/suites/helm-releases.sh [DIRECTORY]
#   hack/suites/helm-releases.sh DIRECTORY -run '^$' -bench ReleasesAsHelm -benchtime 3x
set -euo pipefail
charts=${1:+$(realpath "$1")}
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

need git git
need_kubernetes

pull() { # NAME REPOSITORY OLD NEW VALUES
    local from=("$1" --repo "$2")
    if [[ $2 == oci://* ]]; then from=("$2/$1"); fi
    mkdir "$charts/$1"
    helm pull "${from[@]}" --version "$3" --destination "$charts"
    mv "$charts"/*.tgz "$charts/$1/old.tgz"
    helm pull "${from[@]}" --version "$4" --destination "$charts"
    mv "$charts"/*.tgz "$charts/$1/new.tgz"
    echo "$5" >"$charts/$1/values.yaml"
}

if [ -z "$charts" ]; then
    charts=$(mktemp -d)
    trap 'rm -rf "$charts"' EXIT
    # The cluster runs no pods, so webhooks that other objects would call are disabled.
    pull grafana https://grafana.github.io/helm-charts 10.5.9 10.5.14 '{}'
    pull postgresql oci://registry-1.docker.io/bitnamicharts 16.7.26 16.7.27 '{}'
    pull argo-cd https://argoproj.github.io/argo-helm 9.7.0 10.1.1 '{}'
    pull cert-manager https://charts.jetstack.io v1.20.0 v1.21.1 '{crds: {enabled: true}}'
    pull ingress-nginx https://kubernetes.github.io/ingress-nginx 4.14.0 4.15.1 '{controller: {admissionWebhooks: {enabled: false}}}'
    pull traefik https://traefik.github.io/charts 41.1.1 41.3.0 '{}'
    pull harbor https://helm.goharbor.io 1.18.4 1.19.1 '{}'
    cat >"$charts/harbor/patches.yaml" <<'YAML'
[{target: {kind: 'Deployment|StatefulSet'}, patch: '- {op: add, path: /spec/template/spec/nodeSelector, value: {pool: apps}}'},
  {target: {kind: Deployment, labelSelector: component=core}, patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: any},
    spec: {template: {spec: {containers: [{name: core, env: [{name: PATCHED, value: 'no'}]}]}}}}"},
  {target: {kind: 'ConfigMap|Secret'}, patch: '- {op: add, path: /metadata/labels/team, value: platform}'}]
YAML
    pull kube-prometheus-stack https://prometheus-community.github.io/helm-charts 88.3.0 88.5.3 \
        '{prometheusOperator: {admissionWebhooks: {enabled: false}, tls: {enabled: false}}}'
fi

compile_tests ./test/kube # before the servers compete for the processors
GITOPSCTR_TESTS=full GITOPSCTR_TEST_CHARTS=$charts bash hack/with-cluster.sh go test ./test/kube -count=1 -timeout 80m -v -run 'TestReleasesAsHelm|TestPatchesAsHelm|TestPlansOfPublicCharts' "${@:2}"
