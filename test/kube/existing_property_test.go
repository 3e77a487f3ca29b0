package kube

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestFirstDeploymentChangesNothing deploys a generated application with its native tool. A Unit with one wrong or missing setting
// must write nothing, and the correct Unit must adopt the application without an approval. Each old job is tried with the mark
// alone, and with the policy.
func TestFirstDeploymentChangesNothing(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized(t, 2, 2*len(oldJobs), 6*len(oldJobs)) {
		old := oldJobs[seed%len(oldJobs)]
		g := guards[seed%len(guards)]
		t.Run(fmt.Sprintf("%d %s to %s %+v", seed, old.command, old.kind, g), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			r := newRepository(t)
			settings := shopSettings{}
			for _, name := range settingNames {
				settings[name] = 2 + random.IntN(50)
			}
			old.deploy(r, settings)
			before, content := r.snapshot(withoutStatus), r.snapshot(onlyContent)

			declare := func(release, values string) {
				old.declare(r, release, values)
				if g.mark {
					r.markExisting()
				}
			}
			wantBlocked := func(wrong string, messages ...string) {
				out := r.converge(1)
				r.contains(out, append(messages, "--approve")...)
				if !g.mark {
					r.lacks(out, "as existing", "spec.existing")
				}
				if difference := cmp.Diff(before, r.snapshot(withoutStatus)); difference != "" {
					t.Fatalf("with a wrong %s, the objects changed (-want +got):\n%s", wrong, difference)
				}
			}
			r.allowAdoptions()
			if g.policy {
				r.reviewAdoptions("dev")
				image, _ := r.copyImage()
				declare("shop", strings.Replace(settings.String(), "{", "{uri: "+image+", ", 1))
				wantBlocked("Artifact", "the image of an Artifact replaces example.test/web:")
			}
			if g.policy && strings.HasPrefix(old.command, "helm") {
				declare("other", settings.String())
				wantBlocked("release name", "the release NS/shop, which no Unit has", "releaseName to shop")
			}
			for _, i := range random.Perm(len(settingNames))[:2] {
				spoilt, name := maps.Clone(settings), settingNames[i]
				spoilt[name]++
				if random.IntN(2) == 0 && !old.keepsUndeclared(name) {
					delete(spoilt, name)
				}
				declare("shop", spoilt.String())
				wantBlocked(name)
			}

			declare("shop", settings.String())
			r.converge(0)
			if difference := cmp.Diff(content, r.snapshot(onlyContent)); difference != "" {
				t.Errorf("the adoption changed objects (-want +got):\n%s", difference)
			}
		})
	}
}

// A guard is the reason why a first deployment is checked.
type guard struct{ policy, mark bool }

// guards has the mark alone at every other place. The number of old jobs is odd, so two rounds give it to each of them once.
var guards = []guard{{policy: true}, {mark: true}, {policy: true, mark: true}, {mark: true}}

// shopSettings are the values that a job passes to the chart testdata/existing.
type shopSettings map[string]int

var settingNames = []string{"host", "password", "volume", "image", "memory", "queue", "port", "team"}

func (s shopSettings) String() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		pairs = append(pairs, fmt.Sprintf("%s: %d", name, s[name]))
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// An oldJob is the command with which a team has deployed the chart, and the kind of the Unit that replaces it.
type oldJob struct{ command, kind string }

var oldJobs = []oldJob{
	{"helm --server-side=true", releaseKind},
	{"kubectl apply", manifestsKind},
	{"helm --server-side=false", releaseKind},
	{"kubectl apply --server-side", manifestsKind},
	{"kubectl create", manifestsKind},
	{"helm --server-side=false", manifestsKind},
	{"kubectl apply", releaseKind},
}

// keepsUndeclared reports whether the Unit would leave the object or field of a setting alone if the setting were missing.
func (j oldJob) keepsUndeclared(setting string) bool {
	byHelm, toRelease := strings.HasPrefix(j.command, "helm"), j.kind == releaseKind
	switch setting {
	case "volume":
		return !byHelm || !toRelease
	case "queue", "team":
		return j.command == "kubectl create" || (!byHelm && toRelease)
	}
	return false
}

func (j oldJob) deploy(r *repository, settings shopSettings) {
	r.t.Helper()
	r.copyFiles("testdata/existing", "app")
	r.write("job.yaml", settings.String())
	const chart = "shop app --values job.yaml --namespace NS"
	if flag, byHelm := strings.CutPrefix(j.command, "helm "); byHelm {
		r.shell("helm install " + chart + " --disable-openapi-validation " + flag)
	} else {
		r.shell("helm template " + chart + " --no-hooks | " + j.command + " --validate=false --namespace NS --filename -")
	}
	eventually(r.t, "the Deployment's revision", func() bool {
		return r.get(deployments, "web").GetAnnotations()["deployment.kubernetes.io/revision"] != ""
	})
}

func (j oldJob) declare(r *repository, release, values string) {
	names := "releaseName: " + release + ", namespace: NS, values: " + values
	if j.kind == releaseKind {
		r.helmUnit("app", "source: {path: app}, cluster: {kubeContext: admin}, "+takingOver.release+", "+names)
	} else {
		r.declare("app", "{type: helm, allowSecrets: true, "+names+"}", delivery(""))
	}
}

// snapshot returns a view of each object of the application's kinds, including hooks and Helm's records. It omits nil views.
func (c *cluster) snapshot(view func(*unstructured.Unstructured) map[string]any) map[string]map[string]any {
	c.t.Helper()
	all := map[string]map[string]any{}
	for _, kind := range []schema.GroupVersionResource{deployments, configMaps, secrets,
		{Version: "v1", Resource: "services"}, {Version: "v1", Resource: "persistentvolumeclaims"}} {
		list, err := c.resource(kind).List(c.t.Context(), metav1.ListOptions{})
		check(c.t, err)
		for _, o := range list.Items {
			if fields := view(&o); fields != nil {
				all[kind.Resource+"/"+o.GetName()] = fields
			}
		}
	}
	return all
}

// withoutStatus returns everything but the parts that a controller's write of the status changes.
func withoutStatus(o *unstructured.Unstructured) map[string]any {
	o.SetResourceVersion("")
	o.SetManagedFields(slices.DeleteFunc(o.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Subresource == "status" }))
	delete(o.Object, "status")
	return o.Object
}

// onlyContent returns the parts that an adoption must keep, and nil for hooks and Helm's records.
func onlyContent(o *unstructured.Unstructured) map[string]any {
	if o.GetAnnotations()["helm.sh/hook"] != "" || o.GetLabels()["owner"] == "helm" {
		return nil
	}
	return map[string]any{"uid": o.GetUID(), "deleted": o.GetDeletionTimestamp(), "team": o.GetLabels()["team"],
		"spec": o.Object["spec"], "data": o.Object["data"]}
}
