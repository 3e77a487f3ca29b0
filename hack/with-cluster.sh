#!/usr/bin/env bash
# Runs a command with etcd, kube-apiserver and kube-controller-manager on loopback: with-cluster.sh COMMAND [ARGUMENT…]
# GITOPSCTR_TEST_KUBECONFIG has the contexts admin and reader. The cluster has no nodes.
# GITOPSCTR_TEST_CONTROLLERS lists further controllers, separated by commas.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/servers.sh
. hack/lib/servers.sh

need openssl openssl
need curl curl
need_kubernetes

work=$(mktemp -d)
stop() {
    # Kill the servers: their data is discarded, and a graceful shutdown takes a minute.
    # shellcheck disable=SC2046 # one process a word
    kill -KILL $(jobs -p) 2>/dev/null || true
    wait 2>/dev/null || true
    rm -rf "$work"
}
trap stop EXIT

store=http://127.0.0.1:$(free_port)
port=$(free_port)
token=$(openssl rand -hex 16)

etcd --data-dir "$work/etcd" --unsafe-no-fsync --listen-client-urls "$store" --advertise-client-urls "$store" \
    --listen-peer-urls "http://127.0.0.1:$(free_port)" >>"$work/server.log" 2>&1 &

openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
printf '%s,admin,admin,system:masters\n%s-reader,reader,reader\n' "$token" "$token" >"$work/tokens"
kube-apiserver --etcd-servers "$store" --bind-address 127.0.0.1 --secure-port "$port" --cert-dir "$work/certificates" \
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
    --token-auth-file "$work/tokens" --authorization-mode RBAC --service-cluster-ip-range 10.0.0.0/24 \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$work/accounts.key" \
    --service-account-signing-key-file "$work/accounts.key" --disable-admission-plugins ServiceAccount >>"$work/server.log" 2>&1 &

context() { # NAME TOKEN
    printf -- '- {name: %s, context: {cluster: test, user: %s, namespace: default}}\n' "$1" "$1" >>"$work/contexts"
    printf -- '- {name: %s, user: {token: %s}}\n' "$1" "$2" >>"$work/users"
}
context admin "$token"
context reader "$token-reader"
{
    printf 'apiVersion: v1\nkind: Config\nclusters:\n- {name: test, cluster: {server: "https://127.0.0.1:%s", insecure-skip-tls-verify: true}}\n' "$port"
    printf 'current-context: admin\ncontexts:\n'
    cat "$work/contexts"
    printf 'users:\n'
    cat "$work/users"
} >"$work/kubeconfig"

await "$work/server.log" curl --silent --insecure --fail --header "Authorization: Bearer $token" "https://127.0.0.1:$port/readyz"

controllers=deployment,replicaset,statefulset,job,ttl-after-finished,namespace,garbagecollector,clusterrole-aggregation
kube-controller-manager --kubeconfig "$work/kubeconfig" --secure-port 0 --leader-elect=false --kube-api-qps 200 --kube-api-burst 200 \
    --controllers "$controllers${GITOPSCTR_TEST_CONTROLLERS:+,$GITOPSCTR_TEST_CONTROLLERS}" >"$work/controllers.log" 2>&1 &

export GITOPSCTR_TEST_KUBECONFIG=$work/kubeconfig GITOPSCTR_TEST_KUBE_CA=$work/certificates/apiserver.crt
"$@"
