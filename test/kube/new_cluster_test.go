package kube

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const clusterToken = "token-canary-4711"

// createCluster writes a Terraform Unit whose outputs lead to a new cluster. That is the test's API server at a new address,
// with its own token and identity and an empty namespace. Terraform knows the outputs only after its apply.
func (r *repository) createCluster(state, uid string) {
	proxy := r.proxy()
	front := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch {
		case request.Header.Get("Authorization") != "Bearer "+clusterToken:
			w.WriteHeader(http.StatusUnauthorized)
		case request.URL.Path == "/api/v1/namespaces/kube-system":
			w.Header().Set("Content-Type", "application/json")
			_, _ = fmt.Fprintf(w, `{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kube-system", "uid": %q}}`, uid)
		default:
			request.Header.Del("Authorization")
			proxy.ServeHTTP(w, request)
		}
	}))
	r.t.Cleanup(front.Close)
	authority := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw}))
	gittest.Write(r.t, filepath.Join(r.dir, "cluster/main.tf"), fmt.Sprintf(`terraform {
  backend "local" {}
}
resource "terraform_data" "cluster" {
  input            = { server = %q, authority = %q }
  triggers_replace = %q
}
output "server" { value = terraform_data.cluster.output.server }
output "authority" { value = terraform_data.cluster.output.authority }
output "token" {
  value     = terraform_data.cluster.id == "" ? "" : join("-", ["token", "canary", 4711])
  sensitive = true
}
`, strings.TrimPrefix(front.URL, "https://"), authority, uid))
	r.write(unitFile("cluster"), "apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: cluster}\n"+
		"spec: {source: {path: cluster}, terraform: {backend: {path: '"+state+"'}, variables: {}, observeOutputs: [server, authority]}}\n")
}

func TestOneRunCreatesAClusterAndDeploysToIt(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.ownProcess = true
	state, plugin := filepath.Join(t.TempDir(), "cluster.tfstate"), filepath.Join(t.TempDir(), "login")
	gittest.Program(t, plugin, "#!/bin/sh\n"+
		`printf '{"apiVersion": "client.authentication.k8s.io/v1beta1", "kind": "ExecCredential", "status": {"token": "token-%s-%s"}}' "$1" "$NUMBER"`)
	access := func(login string) string {
		return "cluster: {server: {fromReceipt: {unit: cluster, pointer: /outputs/server}}, " +
			"certificateAuthority: {fromReceipt: {unit: cluster, pointer: /outputs/authority}}, " + login + "}"
	}
	const token = "token: {fromOutput: {unit: cluster, name: token}}"
	r.createCluster(state, "first")
	r.shopChart(generating)
	r.helmUnit("app", "source: {path: chart}, releaseName: shop, namespace: NS, values: {tag: one}, deletionPolicy: delete, "+access(token))
	r.plain("plain", web("one", "", "ports: [{containerPort: 80}]")+bare("ConfigMap", "name: plain"), "{mode: direct, namespace: NS, deletionPolicy: delete, "+
		"waitForWorkloads: false, "+access("exec: {command: '"+plugin+"', args: [canary], env: {NUMBER: '4711'}}")+"}")
	out := r.reviewed()
	r.contains(out, "# Release NS/shop (helm.sh): create", "# Deployment NS/web: create")
	r.wantOnly(configMaps, "app", "plain")
	r.run(0, "verify", "--environment", "dev")

	r.createCluster(state, "second")
	file := filepath.Join(t.TempDir(), "plan.json")
	out += r.preview(0, "--out", file)
	r.contains(out, "if that is replaced, the release is installed in the new one", "if that is replaced, all objects are created in the new one")
	check(t, r.resource(secrets).DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	check(t, r.resource(configMaps).DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	check(t, r.resource(deployments).DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	out += r.converge(0, "--reviewed", file)
	r.wantOnly(configMaps, "app", "plain")
	r.wantOnly(deployments, "web")
	r.wantStatuses("deployed")

	for _, name := range []string{"cluster", "app", "plain"} {
		r.drop(name)
	}
	out += r.reviewed()
	r.wantOnly(deployments)
	r.wantStatuses("")
	r.hides(out+r.everythingInGit(), clusterToken)
}
