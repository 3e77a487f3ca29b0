package engine

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// stubDriver stands in for terraform: it calls a function for each Unit and by default returns one output.
type stubDriver struct {
	drivertest.Stub
	plan      func(u driver.Unit) (driver.Plan, error)
	reconcile func(u driver.Unit) error
	analysis  func() driver.Analysis
}

func (stubDriver) Capabilities() driver.Capabilities { return driver.Capabilities{Claims: true} }

func (d stubDriver) Analyze(driver.Subject) driver.Analysis {
	if d.analysis == nil {
		return driver.Analysis{}
	}
	return d.analysis()
}

func (d stubDriver) Plan(_ context.Context, u driver.Unit) (driver.Plan, error) {
	if d.plan == nil {
		return driver.Plan{}, nil
	}
	return d.plan(u)
}

func (d stubDriver) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	if d.reconcile != nil {
		if err := d.reconcile(u); err != nil {
			return driver.Result{}, err
		}
	}
	source := u.Spec.Get("source")
	return driver.Result{Result: document.NewMap(
		document.NewField("applied", document.NewMap(document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))),
		document.NewField("outputs", document.NewMap(document.NewField("url", document.NewString("url of "+u.QualifiedName)))),
	)}, nil
}

// chain is a remote with a Project whose Units read from each other: net, app from net, web from app.
type chain struct{ remote, clone string }

func newChain(t *testing.T, leases string) chain {
	t.Helper()
	c := chain{remote: gittest.Bare(t), clone: filepath.Join(t.TempDir(), "clone")}
	gittest.Clone(t, c.clone, c.remote)
	gittest.Write(t, filepath.Join(c.clone, "gitopsctr.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: chain}\nspec: {effectLease: "+leases+"}\n")
	gittest.Write(t, filepath.Join(c.clone, "deployment/environments/dev/environment.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {}\n")
	gittest.Write(t, filepath.Join(c.clone, "module/main.tf"), "variable \"value\" {}\noutput \"url\" { value = var.value }\n")
	c.write(t, "first")
	return c
}

// write gives net a value and pushes it.
func (c chain) write(t *testing.T, value string) {
	t.Helper()
	for _, u := range [][2]string{{"net", value}, {"app", "{fromReceipt: {unit: net, pointer: /outputs/url}}"}, {"web", "{fromReceipt: {unit: app, pointer: /outputs/url}}"}} {
		gittest.Write(t, filepath.Join(c.clone, "deployment/environments/dev/units", u[0]+".yaml"), fmt.Sprintf(
			"apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: %s}\nspec:\n  source: {path: module}\n  terraform: {backend: {path: /nowhere/%[1]s}, variables: {value: %s}, observeOutputs: [url]}\n", u[0], u[1]))
	}
	gittest.CommitAndPush(t, c.clone, value)
}

// open is an engine on the clone as one run has it.
func (c chain) open(t *testing.T, d stubDriver, owner string) *Engine {
	t.Helper()
	e, err := Open(t.Context(), Config{Repository: c.clone, Directory: c.clone,
		Settings: runner.Settings{Temp: t.TempDir(), Drivers: driver.NewRegistry(d), MaxParallel: 1, LeaseOwner: owner}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	return e
}

func (c chain) request(revision string) apply.Request {
	return apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: revision}
}

// outcomes returns the outcome of each Unit of a run.
func outcomes(run report.Run) map[string]string {
	out := map[string]string{}
	for _, u := range run.Units {
		out[u.Unit] = string(u.Outcome.General())
		if u.Forecast != nil {
			out[u.Unit] += ", " + string(u.Forecast.Certainty)
		}
	}
	return out
}

func TestPlanner(t *testing.T) {
	t.Parallel()
	url := func(value string) driver.Plan {
		return driver.Plan{Outputs: document.NewMap(document.NewField("url", document.NewString(value)))}
	}
	for name, tt := range map[string]struct {
		plan func(u driver.Unit) (driver.Plan, error)
		want map[string]string
	}{
		"every plan predicts its output": {
			func(u driver.Unit) (driver.Plan, error) { return url(u.QualifiedName), nil },
			map[string]string{"net": "planned, exact", "app": "planned, exact with planned outputs", "web": "planned, exact with planned outputs"},
		},
		"an output is known after the apply": {
			func(driver.Unit) (driver.Plan, error) { return driver.Plan{}, nil },
			map[string]string{"net": "planned, exact", "app": "planned, approximate", "web": "planned, approximate"},
		},
		"a plan fails": {
			func(u driver.Unit) (driver.Plan, error) {
				if u.QualifiedName == "app" {
					return driver.Plan{}, errors.New("no such region")
				}
				return url(u.QualifiedName), nil
			},
			map[string]string{"net": "planned, exact", "app": "failed, exact with planned outputs", "web": "waiting, deferred"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newChain(t, "null")
			out, err := c.open(t, stubDriver{plan: tt.plan}, "").Plan(t.Context(), plan.Request{ApplyRequest: c.request("HEAD")})
			failed := slices.ContainsFunc(slices.Collect(maps.Values(tt.want)), func(s string) bool { return strings.HasPrefix(s, "failed") })
			if (err != nil) != failed {
				t.Fatalf("want an error: %v, got %v", failed, err)
			}
			if diff := cmp.Diff(tt.want, outcomes(out.Run)); diff != "" {
				t.Errorf("Units (-want +got):\n%s", diff)
			}
		})
	}
}

// While a run applies a commit, another one applies a newer one: the first takes nothing of that back.
func TestNewerCommitSupersedes(t *testing.T) {
	t.Parallel()
	c := newChain(t, "null")
	old := strings.TrimSpace(gittest.Run(t, c.clone, "rev-parse", "HEAD"))
	var values []string
	late := c.open(t, stubDriver{reconcile: func(u driver.Unit) error {
		values = append(values, u.QualifiedName+" "+u.Spec.Path("terraform", "variables", "value").Str())
		if len(values) == 1 {
			c.write(t, "second")
			_, err := c.open(t, stubDriver{}, "").Apply(t.Context(), c.request("HEAD"))
			return err
		}
		return nil
	}}, "")
	if _, err := late.Converge(t.Context(), converge.Request{ApplyRequest: c.request(old)}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"net first", "net second"}; !slices.Equal(values[:min(2, len(values))], want) {
		t.Errorf("want the driver to run for %q first, got %q", want, values)
	}
	unit := gittest.Run(t, c.remote, "show", "gitopsctr/desired/dev:units/net.yaml")
	if !strings.Contains(unit, "value: second") {
		t.Errorf("want the newer document to stay, got\n%s", unit)
	}
}

// Two Units with one state are refused also where nothing else is to be done: another program may have published them.
func TestSharedClaimIsToldWithoutNews(t *testing.T) {
	t.Parallel()
	c := newChain(t, "null")
	converge := func(claim *driver.Claim) error {
		e := c.open(t, stubDriver{analysis: func() driver.Analysis { return driver.Analysis{Claim: claim} }}, "")
		_, err := e.Converge(t.Context(), converge.Request{ApplyRequest: c.request("HEAD")})
		return err
	}
	for range 2 {
		if err := converge(nil); err != nil {
			t.Fatal(err)
		}
	}
	err := converge(&driver.Claim{Key: "k", Shown: "the state of all"})
	if err == nil || !strings.Contains(err.Error(), "the state of all") {
		t.Errorf("want the shared state to be reported, got %v", err)
	}
}

// A run neither deploys nor changes a Unit that another run has leased. It reports the lease and continues after its release.
func TestLeaseKeepsOthersOut(t *testing.T) {
	t.Parallel()
	c := newChain(t, `{store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`)
	var meanwhile operation.Outcome
	runs := 0
	count := func(driver.Unit) error { runs++; return nil }
	first := c.open(t, stubDriver{reconcile: func(u driver.Unit) (err error) {
		if u.QualifiedName == "net" {
			meanwhile, err = c.open(t, stubDriver{reconcile: count}, "second").Converge(t.Context(), converge.Request{ApplyRequest: c.request("HEAD")})
		}
		return err
	}}, "first")
	out, err := first.Converge(t.Context(), converge.Request{ApplyRequest: c.request("HEAD")})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"net": "waiting", "app": "waiting", "web": "waiting"}, outcomes(meanwhile.Run)); diff != "" || runs != 0 {
		t.Errorf("meanwhile %d drivers ran, Units (-want +got):\n%s", runs, diff)
	}
	if diff := cmp.Diff(map[string]string{"net": "applied", "app": "applied", "web": "applied"}, outcomes(out.Run)); diff != "" {
		t.Errorf("Units (-want +got):\n%s", diff)
	}
	if left := gittest.Run(t, c.remote, "ls-tree", "-r", "--name-only", "gitopsctr/leases/dev"); strings.Contains(left, "net") {
		t.Errorf("leases are left: %s", left)
	}
}
