package helm

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// app is the Unit of the tests. Its release is shop/web.
var app = ownerOf("dev", "app")

// manifestOf returns the manifest of an object. kind may begin with an API version, as in "apps/v1 Deployment".
func manifestOf(kind, metadata, fields string) string {
	apiVersion := "v1"
	if version, name, qualified := strings.Cut(kind, " "); qualified {
		apiVersion, kind = version, name
	}
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n", apiVersion, kind, metadata, fields)
}

func configMap(name, x string) string {
	return manifestOf("ConfigMap", "name: "+name, "data: {x: '"+x+"'}")
}

func annotated(kind, name, annotations string) string {
	return manifestOf(kind, "name: "+name+", annotations: {"+annotations+"}", "")
}

// hookOf returns the manifest of a hook. policy may be "".
func hookOf(kind, name, phases, policy string) string {
	annotations := "helm.sh/hook: '" + phases + "'"
	if policy != "" {
		annotations += ", helm.sh/hook-delete-policy: '" + policy + "'"
	}
	return annotated(kind, name, annotations)
}

func statefulSet(fields, retention string) string {
	return manifestOf("apps/v1 StatefulSet", "name: db",
		"spec: {persistentVolumeClaimRetentionPolicy: {"+retention+"}, volumeClaimTemplates: [{metadata: {name: data}}], "+fields+"}")
}

const (
	claimKind = "PersistentVolumeClaim"
	keep      = "helm.sh/resource-policy: keep"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func parseObject(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	objects, err := manifest.Read(map[string][]byte{"object.yaml": []byte(text)})
	must(t, err)
	return objects[0].Content
}

// revisionOf returns a revision that the Unit has deployed or tried to, with the chart source@one.
func revisionOf(version int, s status.Status, manifests string) *release.Release {
	return &release.Release{Name: "web", Namespace: "shop", Version: version, Manifest: manifests, Labels: app.labels(),
		Chart: &helmchart.Chart{Metadata: &helmchart.Metadata{Name: "shop"}},
		Info:  &release.Info{Status: s, Description: describedAs + "source@one", LastDeployed: time.Now()}}
}

// byHand returns the revision as the helm command would have stored it.
func byHand(revision *release.Release) *release.Release {
	revision.Labels = map[string]string{}
	revision.Info.Description = "Install complete"
	return revision
}

// files are the files of a chart, by their paths in it.
type files map[string]string

// unitOf returns the Unit with a chart of one template, and with further fields in its spec.
func unitOf(t testing.TB, template, fields string, more ...files) driver.Unit {
	t.Helper()
	root := t.TempDir()
	for _, set := range append([]files{{"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "templates/all.yaml": template}}, more...) {
		for name, text := range set {
			file := filepath.Join(root, "chart", name)
			must(t, os.MkdirAll(filepath.Dir(file), 0o755))
			must(t, os.WriteFile(file, []byte(text), 0o644))
		}
	}
	return drivertest.Unit(driver.Unit{Environment: "dev", QualifiedName: "app", Kind: Kind, Spec: specOf(t, fields), Checkout: driver.Checkout{Dir: root}, Log: io.Discard})
}

// specOf returns the spec of the Unit, with further or other fields.
func specOf(t testing.TB, fields string) *document.Node {
	t.Helper()
	n := decode(t, "{source: {path: chart}, releaseName: web, namespace: shop, cluster: {kubeContext: test}, wait: false, timeoutSeconds: 60, deletionPolicy: delete}")
	for _, f := range decode(t, "{"+fields+"}").Fields() {
		n = n.With(f.Key, f.Value)
	}
	return n
}

// An offlineRelease has a history and no cluster.
type offlineRelease struct {
	chooser
	out output
}

func offline(u driver.Unit, revisions ...*release.Release) offlineRelease {
	out := newOutput(u.Log)
	return offlineRelease{New(Options{Mask: driver.NewMasker()}).newChooser(newRelease(u, out.secrets).withHistory(revisions), u), out}
}

// preview chooses the step, which must succeed, and previews it.
func (o offlineRelease) preview(t *testing.T) (*preview, error) {
	t.Helper()
	in, err := o.choose(t.Context())
	must(t, err)
	return newPreviewer(newRenderer(o.liveRelease, o.unit, o.out.Transcript, false), o.loader, o.unit, false).preview(t.Context(), in)
}

// actionsOf returns one line for each change, such as "create ConfigMap shop/a".
func actionsOf(changes []diff.Change) (lines []string) {
	for _, c := range changes {
		lines = append(lines, string(c.Action)+" "+c.String())
	}
	return lines
}

// wantText checks that a text has some parts. It must lack those that begin with "!".
func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if unwanted, negated := strings.CutPrefix(part, "!"); negated == strings.Contains(text, unwanted) {
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}

// wantError checks that an error has a text, or is nil if that is "".
func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want the error %q, got %v", cmp.Or(want, "<nil>"), err)
	}
}
