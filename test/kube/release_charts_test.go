package kube

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	kubecluster "github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// chartDirectories returns the directories below $GITOPSCTR_TEST_CHARTS. Each has old.tgz, new.tgz and optionally values.yaml
// and patches.yaml.
func chartDirectories(t testing.TB) []string {
	root := os.Getenv("GITOPSCTR_TEST_CHARTS")
	if root == "" {
		t.Skip("no charts; run hack/suites/helm-releases.sh") //nolint:forbidigo // the charts come from outside hosts
	}
	archives, err := filepath.Glob(filepath.Join(root, "*", "old.tgz"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("%s has no NAME/old.tgz (%v)", root, err)
	}
	for i := range archives {
		archives[i] = filepath.Dir(archives[i])
	}
	return archives
}

// TestReleasesAsHelm takes each chart through its lifecycle with gitopsctr and with helm, and compares the cluster after each stage.
func TestReleasesAsHelm(t *testing.T) {
	for _, dir := range chartDirectories(t) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			l := newLifecycle(t, dir)
			l.compare(l.checkingDrift(l.withGitopsctr()))
		})
		if patches, err := os.ReadFile(filepath.Join(dir, "patches.yaml")); err == nil { // optional
			t.Run(filepath.Base(dir)+" with patches", func(t *testing.T) {
				l := newLifecycle(t, dir)
				l.patches = string(patches)
				l.compare(l.checkingDrift(l.withGitopsctr()))
			})
		}
	}
}

// compare runs the stages of helm and then ours, and reports the differences.
func (l *lifecycle) compare(ours stages) {
	want, got := l.observe(l.withHelm()), l.observe(ours)
	for i, name := range stageNames {
		if diff := cmp.Diff(want[i], got[i]); diff != "" {
			l.t.Errorf("after the %s (-helm +gitopsctr):\n%s", name, diff)
		}
	}
}

// BenchmarkReleasesAsHelm compares whole commands, including all of gitopsctr's work in Git. The counterpart of a plan is
// helm's server-side dry run.
func BenchmarkReleasesAsHelm(b *testing.B) {
	const limit = 1.5
	for _, dir := range chartDirectories(b) {
		b.Run(filepath.Base(dir), func(b *testing.B) {
			var helm, ours [len(stageNames)]time.Duration
			for b.Loop() {
				l := newLifecycle(b, dir)
				l.time(l.withHelm(), &helm)
				l.time(l.withGitopsctr(), &ours)
			}
			var helmTotal, ourTotal float64
			for i, name := range stageNames {
				b.ReportMetric(ours[i].Seconds()/helm[i].Seconds(), name+"-ratio")
				helmTotal, ourTotal = helmTotal+helm[i].Seconds(), ourTotal+ours[i].Seconds()
			}
			b.ReportMetric(helmTotal/float64(b.N), "helm-s/op")
			b.ReportMetric(ourTotal/helmTotal, "ratio")
			if ourTotal > limit*helmTotal {
				b.Errorf("gitopsctr takes %.2f times as long as helm, more than %.1f: %v against %v", ourTotal/helmTotal, limit, ours, helm)
			}
		})
	}
}

var stageNames = [...]string{"install", "plan", "upgrade", "rollback", "uninstall"}

type stages [len(stageNames)]func()

// A lifecycle deploys two versions of a chart. Neither tool waits for workloads, because the cluster has no nodes.
type lifecycle struct {
	*repository
	server   *chartServer
	old, new string
	access   *kubecluster.Cluster
	// patches is a YAML list in flow style, or "". helm applies it with kustomize as its post-renderer.
	patches string
	// known holds every object that a revision had.
	known map[manifest.ID]bool
}

func newLifecycle(t testing.TB, dir string) *lifecycle {
	l := &lifecycle{repository: repositoryOn(connect(t)), known: map[manifest.ID]bool{}}
	l.allowDeletions() // the uninstallation deletes the Secrets of a chart
	l.runNode()
	var err error
	l.access, err = (&kubecluster.Connector{Env: l.options.Env, Mask: driver.NewMasker()}).Connect("admin", "")
	check(t, err)
	publish := func(file string) string {
		archive, err := os.ReadFile(filepath.Join(dir, file))
		check(t, err)
		loaded, err := chart.LoadArchive(archive)
		check(t, err)
		if l.server == nil {
			l.server = l.serveCharts(loaded.Name())
		}
		l.server.publish(loaded.Metadata.Version, archive)
		for _, crd := range loaded.CRDObjects() {
			l.remember(string(crd.File.Data))
		}
		return loaded.Metadata.Version
	}
	l.old, l.new = publish("old.tgz"), publish("new.tgz")
	values, _ := os.ReadFile(filepath.Join(dir, "values.yaml")) // optional
	l.write("values/values.yaml", string(values))
	return l
}

func (l *lifecycle) withHelm() stages {
	var patching []string
	if l.patches != "" {
		patching = []string{l.postRenderer(l.patches)}
	}
	upgrade := func(version string, flags ...string) func() {
		return func() {
			l.helm(slices.Concat([]string{"upgrade", "--install", "shop", l.server.name, "--repo", l.server.URL, "--version", version,
				"--values", filepath.Join(l.dir, "values/values.yaml")}, patching, flags)...)
		}
	}
	return stages{upgrade(l.old), upgrade(l.new, "--dry-run=server"), upgrade(l.new),
		func() { l.helm("rollback", "shop", "1") }, func() { l.helm("uninstall", "shop") }}
}

func (l *lifecycle) withGitopsctr() stages {
	file, first := filepath.Join(l.t.TempDir(), "plan.json"), ""
	declare := func(version string) {
		fields := l.server.field(version) + shopRelease + "source: {path: values}, valuesFiles: [values.yaml], wait: false"
		if l.patches != "" {
			fields += ", patches: " + l.patches
		}
		l.helmUnit("app", fields)
	}
	return stages{
		func() { declare(l.old); l.converge(0); first = l.desiredRevision() },
		func() { declare(l.new); l.preview(0, "--out", file) },
		func() { l.converge(0, "--reviewed", file) },
		func() { l.rollBack(first) },
		func() {
			l.run(0, "lift-hold", "--environment", "dev")
			l.drop("app")
			l.converge(0, "--allow-empty")
		},
	}
}

// checkingDrift expects no drift directly after the installation, with full and with read-only permissions.
func (l *lifecycle) checkingDrift(all stages) stages {
	install := all[0]
	all[0] = func() {
		install()
		l.verify(0)
		l.kubectlApply(doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: NS}\n"+
			"rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get]}]") +
			doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\nmetadata: {name: NS}\n"+
				"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: NS}\nsubjects: [{kind: User, name: reader}]"))
		l.asReader().verify(0)
		l.tool("kubectl", "", "delete", "clusterrole,clusterrolebinding", l.namespace)
	}
	return all
}

func (l *lifecycle) time(all stages, total *[len(stageNames)]time.Duration) {
	for i, stage := range all {
		start := time.Now()
		stage()
		total[i] += time.Since(start)
		l.rememberRevisions()
	}
	l.clean()
}

// observe returns the state of the cluster after each stage. Generated values differ between the tools, so it says only in
// which stage each of them first appeared.
func (l *lifecycle) observe(all stages) (states []map[string]string) {
	firstSeen := map[string]string{}
	for i, stage := range all {
		stage()
		l.rememberRevisions()
		state := map[string]string{"revisions": l.statuses()}
		for _, revision := range l.revisions() {
			for _, hook := range revision.Hooks {
				state[fmt.Sprintf("revision %d hook %s %s", revision.Version, hook.Kind, hook.Path)] = hook.LastRun.Phase.String()
			}
		}
		for id, live := range l.live() {
			flatten(id.String(), live.Object, func(path, value string) {
				if generatedField.MatchString(path) {
					if firstSeen[path+value] == "" {
						firstSeen[path+value] = "the value of the " + stageNames[i]
					}
					value = firstSeen[path+value]
				}
				if !serverField.MatchString(path) {
					state[path] = value
				}
			})
		}
		states = append(states, state)
	}
	l.clean()
	return states
}

var (
	generatedField = regexp.MustCompile(`^Secret .* data |checksum|caBundle|clusterIP|[nN]odePort| metadata uid$`)
	serverField    = regexp.MustCompile(` status | metadata (managedFields|resourceVersion|creationTimestamp|generation)|deployment.kubernetes.io/revision`)
)

func flatten(path string, value any, leaf func(path, value string)) {
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			flatten(path+" "+key, field, leaf)
		}
	case []any:
		for i, item := range value {
			flatten(fmt.Sprint(path, " ", i), item, leaf)
		}
	default:
		text, _ := json.Marshal(value) // it was JSON
		leaf(path, string(text))
	}
}

func (l *lifecycle) rememberRevisions() {
	for _, revision := range l.revisions() {
		l.remember(revision.Manifest)
	}
}

func (l *lifecycle) remember(manifests string) {
	objects, err := manifest.Read(map[string][]byte{"manifests": []byte(manifests)})
	check(l.t, err)
	for _, o := range objects {
		l.known[o.ID] = true
	}
}

// live returns the known objects that exist and are not being deleted.
func (l *lifecycle) live() map[manifest.ID]*unstructured.Unstructured {
	check(l.t, l.access.Discover())
	found := map[manifest.ID]*unstructured.Unstructured{}
	for _, id := range slices.Collect(maps.Keys(l.known)) {
		id = l.access.WithNamespace(id, l.namespace)
		live, err := l.access.Get(l.t.Context(), id)
		if check(l.t, err); live != nil && live.GetDeletionTimestamp() == nil {
			found[id] = live
		}
	}
	return found
}

// clean deletes what an uninstallation keeps, so that the other tool starts from the same state.
func (l *lifecycle) clean() {
	for id, live := range l.live() {
		check(l.t, l.access.Delete(l.t.Context(), live, metav1.DeletePropagationBackground))
		if id.IsVolume() { // no controller removes its finalizer here
			l.tool("kubectl", "", "patch", strings.ToLower(id.Kind), id.Name, "--namespace", l.namespace, "--patch", `{"metadata": {"finalizers": null}}`)
		}
		eventually(l.t, id.String()+" is gone", func() bool {
			left, err := l.access.Get(l.t.Context(), id)
			return err == nil && left == nil
		})
	}
}
