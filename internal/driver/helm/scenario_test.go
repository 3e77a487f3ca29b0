package helm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A scenario is one call of the driver against a cluster in memory.
type scenario struct {
	// given prepares the cluster and the Unit's past.
	given []func(*world)
	// chart is the template of the Unit's chart, and fields are added to its spec.
	chart, fields string
	files         files
	unit          []func(*driver.Unit)
	// want are parts of the call's report, as for wantText. The call must succeed unless one begins with "error:".
	want []string
}

// A call runs one operation of the driver, and describes its result.
type call func(context.Context, *Driver, driver.Unit) (string, error)

func planning(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	plan, err := d.Plan(ctx, u)
	if plan.FailsAnyway {
		return "fails anyway", err
	}
	if plan.Inexact != "" {
		return "inexact: " + plan.Inexact, err
	}
	return "plan: " + plan.Changes.String(), err
}

func deploying(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	done, err := d.Reconcile(ctx, u)
	return fmt.Sprintf("%sreceipt: revision %d", done.Text, document.As[result](done.Result).Release.Revision), err
}

func verifying(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	drift, err := d.Verify(ctx, u)
	return fmt.Sprint("drifted: ", drift.Drifted), err
}

func planningTeardown(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	plan, err := d.PlanTeardown(ctx, u)
	return "plan: " + plan.Changes.String(), err
}

func destroying(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	details, err := d.Destroy(ctx, u)
	return fmt.Sprint("uninstalled: ", document.As[bool](details.Get("uninstalled"))), err
}

func runScenarios(t *testing.T, do call, scenarios map[string]scenario) {
	t.Parallel()
	for name, s := range scenarios {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := &world{t: t, Server: kubetest.New(t)}
			w.env = []string{"KUBECONFIG=" + kubeconfigFor(t, w.Server)}
			for _, prepare := range s.given {
				prepare(w)
			}
			w.Writes()
			out := &recorder{}
			u := unitOf(t, s.chart, s.fields, s.files)
			w.givePast(&u)
			u.Log, u.Reviewer = out, out
			for _, edit := range s.unit {
				edit(&u)
			}
			outcome, err := do(t.Context(), w.driver(), u)
			report := out.String() + outcome + "\n" + w.describe()
			if err != nil {
				report += "error: " + err.Error()
			}
			if !slices.ContainsFunc(s.want, func(part string) bool { return strings.HasPrefix(part, "error:") }) {
				wantText(t, report, "!error:")
			}
			wantText(t, report, s.want...)
		})
	}
}

// A recorder is the log and the reviewer of a call.
type recorder struct {
	drivertest.NoLosses
	mu   sync.Mutex
	text strings.Builder
}

func (r *recorder) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

func (r *recorder) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.String()
}

func (r *recorder) Review(_ context.Context, p driver.Proposal) error {
	line := func(words ...any) { _, _ = fmt.Fprintln(r, words...) }
	for _, resource := range p.Resources {
		line("review:", resource.Action, resource.Address)
		if resource.HoldsData && resource.Action.Destructive() {
			line("loses:", resource.Address, resource.Contents)
			line("keeping:", p.Keeping)
		}
	}
	for _, takeover := range p.Takeovers {
		line("takeover:", takeover.Addresses, "from", takeover.From, takeover.Remedy)
	}
	if p.Incomparable != "" {
		line("incomparable")
	}
	if p.EmptyState {
		line("empty state")
	}
	if a := p.Adoption; a != nil {
		line("adoption:", a.Found, a.Release, a.Lead)
		line("generated:", a.Generated)
		for _, difference := range a.Differences {
			line("differs:", difference.Action, difference.Address)
		}
	}
	return nil
}

// blocking is a reviewer that refuses every plan.
type blocking struct{ drivertest.NoLosses }

func (blocking) Review(context.Context, driver.Proposal) error { return errors.New("blocked") }

// A world is a cluster in memory, with the records of the Unit's last deployment.
type world struct {
	*kubetest.Server
	t        *testing.T
	env      []string
	previous driver.Previous
	past     drivertest.Stubs
}

func (w *world) driver() *Driver { return New(Options{Env: w.env, Mask: driver.NewMasker()}) }

// describe returns the writes since the last call, the values of the ConfigMaps a and b and of the Deployment web, and the statuses of
// Helm's records.
func (w *world) describe() string {
	var text strings.Builder
	for _, write := range w.Writes() {
		if !strings.Contains(write, "sh.helm.release") {
			fmt.Fprintln(&text, "wrote:", write)
		}
	}
	for _, name := range []string{"a", "b"} {
		if live := w.Get("ConfigMap shop/" + name); live != nil {
			fmt.Fprintf(&text, "live: %s %v\n", name, live.Object["data"])
		}
	}
	if live := w.Get("Deployment shop/web"); live != nil {
		fmt.Fprintln(&text, "paused and host:", manifest.ValueAt(live.Object, "/spec/paused"), manifest.ValueAt(live.Object, "/spec/template/spec/hostname"))
	}
	text.WriteString("revisions:")
	for version := 1; version <= maxHistory; version++ {
		if record := w.Get(fmt.Sprint("Secret shop/sh.helm.release.v1.web.v", version)); record != nil {
			text.WriteString(" " + record.GetLabels()["status"])
			if unit := record.GetLabels()["gitopsctr.io/unit"]; unit != "app" {
				text.WriteString("(" + unit + ")")
			}
		}
	}
	return text.String() + ".\n"
}

// givePast gives a Unit its last deployment.
func (w *world) givePast(u *driver.Unit) {
	u.Previous = w.previous
	drivertest.Wire(u, w.past)
}

// deployed deploys the Unit with a chart, and keeps its Receipt.
func deployed(chart, fields string, more ...files) func(*world) {
	return func(w *world) {
		u := unitOf(w.t, chart, fields, more...)
		w.givePast(&u)
		done, err := w.driver().Reconcile(w.t.Context(), u)
		must(w.t, err)
		w.previous = driver.Previous{Result: done.Result, State: done.State}
		w.past = drivertest.Stubs{DeployedSpec: func(context.Context) *document.Node { return u.Spec },
			WithDeployed: func(_ context.Context, use func(driver.Unit) error) error { return use(u) }}
	}
}

// attempted tries to deploy the Unit with a chart, and fails at its last object.
func attempted(chart string) func(*world) {
	return func(w *world) {
		w.Fail("apply Service shop/broken", kubetest.ErrInvalid)
		u := unitOf(w.t, chart+manifestOf("Service", "name: broken", ""), "")
		w.givePast(&u)
		_, err := w.driver().Reconcile(w.t.Context(), u)
		wantError(w.t, err, "malformed")
	}
}

// deployedBy deploys a chart as another Unit, which is named as "ENVIRONMENT/NAME".
func deployedBy(unit, chart, fields string) func(*world) {
	return func(w *world) {
		u := unitOf(w.t, chart, fields)
		u.Environment, u.QualifiedName, _ = strings.Cut(unit, "/")
		_, err := w.driver().Reconcile(w.t.Context(), u)
		must(w.t, err)
	}
}

// installedByHand installs a chart as the helm command does.
func installedByHand(chart, fields string) func(*world) {
	return func(w *world) {
		deployedBy("dev/operator", chart, fields)(w)
		lastRevision(fields, func(r *release.Release) { byHand(r) })(w)
	}
}

// lastRevision edits the newest revision of a release.
func lastRevision(fields string, edit func(*release.Release)) func(*world) {
	return func(w *world) {
		o, err := w.driver().connect(w.t.Context(), unitOf(w.t, "", fields), &redactor{})
		must(w.t, err)
		edit(o.history.last())
		must(w.t, o.helm.Config.Releases.Update(o.history.last()))
	}
}

func withStatus(s status.Status) func(*world) {
	return lastRevision("", func(r *release.Release) { r.Info.Status = s })
}

// clientSide turns the release into one that Helm 3 has installed.
var clientSide = lastRevision("", func(r *release.Release) { r.ApplyMethod = "" })

func applied(manager, manifests string) func(*world) {
	return func(w *world) { w.Apply(manager, manifests) }
}

func edited(manager, manifests string) func(*world) {
	return func(w *world) { w.Edit(manager, manifests) }
}

func removed(address string) func(*world) { return func(w *world) { w.Delete(address) } }

func failing(request string, err error) func(*world) {
	return func(w *world) { w.Fail(request, err) }
}

// afterPreview takes a step once, when Helm records the new revision and before it writes an object.
func afterPreview(step func(*world)) func(*world) {
	return func(w *world) {
		once := sync.OnceFunc(func() { step(w) })
		w.On("create Secret", func() error {
			once()
			return nil
		})
	}
}

func readOnly(w *world) { w.Fail("try", kubetest.ErrDenied) }

func unreachable(w *world) { w.env = []string{"KUBECONFIG=" + w.t.TempDir() + "/missing"} }

func inAnotherCluster(w *world) { w.previous.State = "other@other" }

func given(steps ...func(*world)) []func(*world) { return steps }

func with(edits ...func(*driver.Unit)) []func(*driver.Unit) { return edits }

func marked(u *driver.Unit) { u.Existing = &driver.Existing{Marked: true} }

func reviewingAdoption(u *driver.Unit) { u.Existing, u.ReviewsAdoption = &driver.Existing{}, true }

func rolledBack(u *driver.Unit) { u.Mode.RolledBack = true }

func blocked(u *driver.Unit) { u.Reviewer = blocking{} }

func owning(ownership driver.Ownership) func(*driver.Unit) {
	return func(u *driver.Unit) {
		drivertest.Wire(u, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) { return ownership, nil }})
	}
}

// peer gives the Unit a peer named other, whose spec has some other fields.
func peer(t *testing.T, fields string) func(*driver.Unit) {
	t.Helper()
	return owning(driver.Ownership{Peers: []driver.Neighbor{{Name: "other", Spec: specOf(t, fields)}}})
}

// declaredElsewhere gives the Unit a neighbor that declares a ConfigMap.
func declaredElsewhere(name string) func(*driver.Unit) {
	id := manifest.ID{APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name}
	return func(u *driver.Unit) {
		drivertest.Wire(u, drivertest.Stubs{Neighbors: func() []driver.Neighbor {
			return []driver.Neighbor{{Name: "other", State: driver.NeighborPending, Declares: func(context.Context, string) (driver.Inventory, error) {
				return driver.Inventory{Entries: []driver.InventoryEntry{{ID: id.Encode()}}}, nil
			}}}
		}})
	}
}

// The manifests that many scenarios use.
var (
	aOne, aTwo = configMap("a", "one"), configMap("a", "two")
	bOne, bTwo = configMap("b", "one"), configMap("b", "two")
	database   = manifestOf("example.test/v1 Database", "name: orders", "")
)

// definition defines the kind Database in some versions.
func definition(versions ...string) string {
	var list []string
	for _, name := range versions {
		list = append(list, "{name: "+name+", served: true}")
	}
	return manifestOf("apiextensions.k8s.io/v1 CustomResourceDefinition", "name: databases.example.test",
		"spec: {group: example.test, scope: Namespaced, names: {plural: databases, kind: Database}, versions: ["+strings.Join(list, ", ")+"]}")
}

const definitionAddress = "CustomResourceDefinition databases.example.test (apiextensions.k8s.io)"
