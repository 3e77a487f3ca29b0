package kube

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// TestApplicationContract takes an application of many kinds from each previous tool through adoption, a change, a repair, a
// rollback and deletion. The level long has each kind once after a client-side apply, and once after a server-side apply.
func TestApplicationContract(t *testing.T) {
	deck := []migration{{byKubectl, manifestsKind}, {byFlux, manifestsKind}, {byHelm, releaseKind}, {byFluxHelm4, releaseKind}}
	var migrations []migration
	for _, tool := range []previousTool{byKubectl, byHelm, byArgoCD, byFlux, byFluxHelm3, byFluxHelm4} {
		migrations = append(migrations, migration{tool, manifestsKind}, migration{tool, releaseKind})
	}
	forEachMigration(t, hosttest.Sized(t, deck, deck, migrations), func(s *subject, tool previousTool) {
		s.setPolicy("adoption: allow, destroy: allow")
		app := newApplication(s)
		s.deployWith(tool, app.first)
		eventually(s.t, "the pods of the Deployment, StatefulSet and Job", func() bool { return len(s.uids(pods)) == 3 })
		objects, running, specs := app.uids(), s.uids(pods), app.specs()

		s.set(app.first, takingOver)
		s.lacks(s.reviewed(), "not checked", "failed", "left to", "still owns")
		app.wantSame("objects after the adoption", objects, app.uids())
		app.wantSame("specs after the adoption", specs, app.specs())
		app.wantSame("pods after the adoption", running, s.uids(pods))
		app.wantRevision("one")
		adopted := s.desiredRevision()

		s.deploy(app.second)
		app.wantRevision("two")
		s.lacks(spec(s.get(deployments, "web")), "web:one", "SKIP_LOGIN", "livenessProbe")
		s.lacks(fmt.Sprint(s.get(configMaps, "settings").Object["data"], s.get(secrets, "login").Object["data"]), "bob")
		s.wantOnly(configMaps, "settings")

		app.editAll()
		s.contains(s.verify(1), fmt.Sprintf("%d to update", len(app.objects)))
		s.run(0, repairAction...)
		app.wantRevision("two")

		app.editAll()
		s.rollBack(adopted)
		app.wantRevision("one")
		app.wantSame("specs after the rollback", specs, app.specs())
		app.wantSame("objects after the rollback", objects, app.uids())
		s.wantOnly(configMaps, "settings", "unused")
		s.verify(0)

		s.run(0, "lift-hold", "--environment", "dev")
		s.drop("app")
		s.converge(0, "--allow-empty")
		app.wantSame("objects after the deletion", map[string]types.UID{}, app.uids())
		s.wantOnly(configMaps)
	})
}

// An application is testdata/application.yaml in the namespace of a subject.
type application struct {
	*subject
	// first and second are two releases. The second lacks the lines that are marked "# first", and has "two" in place of "one".
	first, second string
	// objects are those of both releases.
	objects manifest.Objects
}

func newApplication(s *subject) *application {
	s.t.Helper()
	text, err := os.ReadFile("testdata/application.yaml")
	check(s.t, err)
	app := &application{subject: s, first: string(text)}
	for line := range strings.Lines(app.first) {
		if !strings.HasSuffix(line, "# first\n") {
			app.second += strings.NewReplacer("revision: one", "revision: two", "web:one", "web:two").Replace(line)
		}
	}
	app.objects = s.parse(app.second)
	kinds := map[string]bool{}
	for _, o := range app.objects {
		kinds[o.Kind] = true
	}
	if len(kinds) < 20 {
		s.t.Fatalf("want at least 20 kinds, got %d", len(kinds))
	}
	s.kubectlApply(thingCRD("a", "v1")) // an operator has installed it
	server, err := discovery.NewDiscoveryClientForConfig(s.config)
	check(s.t, err)
	eventually(s.t, "the type Thing", func() bool {
		groups, err := server.ServerGroups()
		check(s.t, err)
		return slices.ContainsFunc(groups.Groups, func(g metav1.APIGroup) bool { return g.Name == s.fill("NS.example.test") })
	})
	s.releaseClaims()
	return app
}

// releaseClaims stands in for the controller that removes the finalizer of a deleted PersistentVolumeClaim.
func (c *cluster) releaseClaims() {
	c.watch(claims, func(event watch.EventType, claim *unstructured.Unstructured) {
		if event != watch.Modified || claim.GetDeletionTimestamp() == nil {
			return
		}
		_, err := c.resource(claims).Patch(c.t.Context(), claim.GetName(), types.MergePatchType, []byte(`{"metadata": {"finalizers": null}}`), metav1.PatchOptions{})
		if err != nil && !apierrors.IsNotFound(err) && c.t.Context().Err() == nil {
			c.t.Error(err)
		}
	})
}

// client returns the client of an object. The manifests name the namespace of every object that has one.
func (a *application) client(o manifest.Object) dynamic.ResourceInterface {
	kind, _ := meta.UnsafeGuessKindToResource(o.GVK())
	return a.cluster.client.Resource(kind).Namespace(o.Namespace)
}

// live returns the objects that exist and are not being deleted, by their address.
func (a *application) live() map[string]*unstructured.Unstructured {
	a.t.Helper()
	found := map[string]*unstructured.Unstructured{}
	for _, o := range a.objects {
		live, err := a.client(o).Get(a.t.Context(), o.Name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			continue
		}
		check(a.t, err)
		if live.GetDeletionTimestamp() == nil {
			found[o.String()] = live
		}
	}
	return found
}

func (a *application) uids() map[string]types.UID {
	uids := map[string]types.UID{}
	for address, o := range a.live() {
		uids[address] = o.GetUID()
	}
	return uids
}

// specs returns the content of the objects, without metadata and status.
func (a *application) specs() map[string]map[string]any {
	specs := map[string]map[string]any{}
	for address, o := range a.live() {
		delete(o.Object, "metadata")
		delete(o.Object, "status")
		specs[address] = o.Object
	}
	return specs
}

func (a *application) wantSame(what string, want, got any) {
	a.t.Helper()
	if difference := cmp.Diff(want, got); difference != "" {
		a.t.Errorf("%s (-want +got):\n%s", what, difference)
	}
}

// wantRevision checks that every object has the label of a release, and no tracking field of a previous tool.
func (a *application) wantRevision(want string) {
	a.t.Helper()
	for address, o := range a.live() {
		if got := o.GetLabels()["revision"]; got != want {
			a.t.Errorf("%s: want the revision %q, got %q", address, want, got)
		}
		a.lacks(fmt.Sprint(address, o.GetLabels(), o.GetAnnotations()), ":tracked")
	}
}

// editAll changes a declared label of every object by hand.
func (a *application) editAll() {
	a.t.Helper()
	for _, o := range a.objects {
		patch := []byte(`{"metadata": {"labels": {"revision": "edited"}}}`)
		check(a.t, second(a.client(o).Patch(a.t.Context(), o.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: "kubectl-edit"})))
	}
}
