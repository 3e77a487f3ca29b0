package kube

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestOverlaysFromInit deploys, promotes and deletes the Units that init writes for Kustomize overlays and for plain manifests.
func TestOverlaysFromInit(t *testing.T) {
	hosttest.Full(t)
	r := &repository{cluster: newCluster(t), dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
	r.write("web/Dockerfile", "FROM scratch\n")
	r.write("k8s/base/web.yaml", web("old", "replicas: 0", ""))
	r.write("k8s/base/kustomization.yaml", "resources: [web.yaml]")
	r.write("k8s/overlays/dev/kustomization.yaml", "{resources: [../../base], namespace: NS-dev, images: [{name: example.test/web, newTag: dev}]}")
	r.write("k8s/overlays/prod/kustomization.yaml", "{resources: [../../base, namespace.yaml], namespace: NS-prod}")
	r.write("k8s/overlays/prod/namespace.yaml", bare("Namespace", "name: NS-prod"))
	r.write("jobs/jobs.yaml", strings.NewReplacer("name: web, namespace: NS", "name: jobs", "app: web", "app: jobs").Replace(web("old", "replicas: 0", "")))
	gittest.Clone(t, r.dir, r.remote)

	host, digest := serveImage(t)
	r.run(0, "init", "--promote-from", "prod=dev", "--environments", "jobs:dev,prod",
		"--registry", host+"/team", "--kube-context", "admin", "--namespace", r.namespace+"-{environment}")
	r.lacks(r.run(0, "init"), "FOUND")
	// This suite has no Docker engine, so the Stacks copy an image instead of building one.
	for environment, image := range map[string]string{
		"dev":  "copy: '" + host + "/built@" + digest + "', publish: {targets: {main: {repository: '" + host + "/dev'}}}",
		"prod": "copy: {fromPromotion: {artifact: containers, pointer: /images/main/uri}}",
	} {
		r.run(0, "create", "stack", "jobs", "-e", environment, "--template", "jobs")
		r.write("deployment/environments/"+environment+"/stacks/jobs.yaml", "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: jobs}\n"+
			"spec: {template: jobs, overrides: {image: {source: null, build: null, "+image+"}}}\n")
	}
	r.push()

	live := func(environment, name string) string {
		list, err := r.client.Resource(deployments).Namespace(r.namespace+"-"+environment).
			List(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=" + name})
		check(t, err)
		text, err := list.MarshalJSON()
		check(t, err)
		return string(text)
	}
	r.run(0, "converge", "-e", "dev", "--yes")
	r.run(0, "promote", "-e", "prod", "--converge", "--yes")
	for _, name := range []string{"web", "jobs"} {
		r.contains(live("dev", name), host+"/dev@"+digest)
		r.contains(live("prod", name), host+"/team/web-image@"+digest)
	}

	check(t, os.Remove(filepath.Join(r.dir, "deployment/environments/dev/stacks/jobs.yaml")))
	r.push()
	r.run(0, "delete", "stack", "jobs", "-e", "dev", "--yes")
	r.run(0, "converge", "-e", "dev", "--yes")
	r.lacks(live("dev", "web"), digest)
}

// serveImage starts a registry with one image in the repository "built".
func serveImage(t testing.TB) (host, digest string) {
	t.Helper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	host = server.Listener.Addr().String()
	tag, err := name.NewTag(host + "/built:1")
	check(t, err)
	check(t, remote.Write(tag, empty.Image))
	hash, err := empty.Image.Digest()
	check(t, err)
	return host, hash.String()
}
