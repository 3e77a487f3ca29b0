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

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestOverlaysFromInit runs the commands that init prints for Kustomize overlays, and deploys, promotes and deletes their Units.
func TestOverlaysFromInit(t *testing.T) {
	r := &repository{cluster: newCluster(t), dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
	r.write("web/Dockerfile", "FROM scratch\n")
	r.write("k8s/base/web.yaml", web("old", "replicas: 0", ""))
	r.write("k8s/base/kustomization.yaml", "resources: [web.yaml]")
	r.write("k8s/overlays/dev/kustomization.yaml", "{resources: [../../base], namespace: NS-dev, images: [{name: example.test/web, newTag: dev}]}")
	r.write("k8s/overlays/prod/kustomization.yaml", "{resources: [../../base, namespace.yaml], namespace: NS-prod}")
	r.write("k8s/overlays/prod/namespace.yaml", bare("Namespace", "name: NS-prod"))
	gittest.Clone(t, r.dir, r.remote)

	host, digest := serveImage(t)
	fillIn := strings.NewReplacer("my-cluster", "admin", "registry.example.com", host)
	for line := range strings.Lines(r.run(0, "init", "--promote-from", "prod=dev")) {
		if !strings.HasPrefix(strings.TrimSpace(line), "gitopsctr create unit") {
			continue
		}
		file, _, _ := strings.Cut(r.run(0, strings.Fields(line)[1:]...), "\n")
		text, err := os.ReadFile(filepath.Join(r.dir, file))
		check(t, err)
		r.write(file, fillIn.Replace(string(text)))
	}
	r.lacks(r.run(0, "init"), "FOUND")
	// This suite has no Docker engine, so dev copies an image instead of building one.
	r.write(unitFile("web-image"), "apiVersion: unit.gitopsctr.io/v1\nkind: OciImages\nmetadata: {name: web-image}\nspec: {copy: '"+
		host+"/built@"+digest+"', publish: {targets: {main: {type: registry, repository: '"+host+"/dev'}}}}\n")
	r.push()

	live := func(environment string) string {
		list, err := r.client.Resource(deployments).Namespace(r.namespace+"-"+environment).List(t.Context(), metav1.ListOptions{})
		check(t, err)
		text, err := list.MarshalJSON()
		check(t, err)
		return string(text)
	}
	r.run(0, "converge", "-e", "dev", "--yes")
	r.contains(live("dev"), host+"/dev@"+digest)
	r.run(0, "promote", "-e", "prod", "--converge", "--yes")
	r.contains(live("prod"), host+"/team/web-image@"+digest)

	r.drop("shop")
	r.push()
	r.contains(r.run(0, "delete", "unit", "shop", "-e", "dev", "--yes"), "the next converge destroys its resources")
	r.run(0, "converge", "-e", "dev", "--yes")
	r.lacks(live("dev"), digest)
}

// serveImage starts a registry with one image in the repository "built".
func serveImage(t *testing.T) (host, digest string) {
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
