package engine_test

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

const (
	withLeases    = `{store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`
	withoutLeases = "null"
)

var dev = environment.Target{Environment: "dev"}

// values are the live values by Unit.
type values map[string]string

// A system is a repository with the Units net and app, which reads the address of net, and the driver that deploys them to a map.
type system struct {
	drivertest.Stub
	t             *testing.T
	remote, clone string
	// config is that of each operation, which runs in an engine of its own.
	config engine.Config

	live values
	// generation counts how often a Unit's object was created. It is part of the Unit's address.
	generation map[string]int
	// immutable Units are replaced when their value changes.
	immutable map[string]bool
	// applyError and verifyError fail the driver calls of a Unit.
	applyError, verifyError map[string]error
}

// newSystem publishes the Units, but does not deploy them.
func newSystem(t *testing.T, leases string) *system {
	t.Helper()
	s := &system{t: t, remote: gittest.Bare(t), clone: filepath.Join(t.TempDir(), "clone"), live: values{}, generation: map[string]int{},
		immutable: map[string]bool{}, applyError: map[string]error{}, verifyError: map[string]error{}}
	s.config = engine.Config{Repository: s.clone, Directory: s.clone,
		Settings: runner.Settings{Drivers: driver.NewRegistry(s), MaxParallel: 1, LeaseOwner: "1-1-runner-1", StateDir: t.TempDir()}}
	gittest.Clone(t, s.clone, s.remote)
	s.write("gitopsctr.yaml", "{apiVersion: gitopsctr.io/v1, kind: Project, metadata: {name: live}, spec: {effectLease: "+leases+"}}")
	s.write("deployment/environments/dev/environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {}}")
	s.write("module/main.tf", "# The driver reads no files.")
	s.writeUnit("app", "{fromReceipt: {unit: net, pointer: /outputs/address, dryFallback: fallback}}")
	s.publish("v1")
	return s
}

func deployedSystem(t *testing.T, leases string) *system {
	t.Helper()
	s := newSystem(t, leases)
	s.must(s.converge())
	s.wantLive(values{"net": "v1", "app": "net-1"})
	return s
}

func (s *system) write(path, text string) {
	gittest.Write(s.t, filepath.Join(s.clone, path), text+"\n")
}

func (s *system) writeUnit(name, value string) {
	s.write("deployment/environments/dev/units/"+name+".yaml", fmt.Sprintf("{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, "+
		"metadata: {name: %s}, spec: {source: {path: module}, terraform: {backend: {}, variables: {value: %s}, observeOutputs: [address]}}}",
		name, value))
}

// publish gives net a value in the desired state, and returns the desired revision.
func (s *system) publish(value string) string {
	s.t.Helper()
	s.writeUnit("net", value)
	gittest.CommitAndPush(s.t, s.clone, value)
	return s.must(s.open().Apply(s.t.Context(), documents)).Publication.Revision
}

var documents = apply.Request{Target: dev, Authored: true, SourceRevision: "HEAD"}

func (s *system) open() *engine.Engine {
	s.t.Helper()
	config := s.config
	config.Temp = s.t.TempDir()
	e, err := engine.Open(s.t.Context(), config)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		if err := e.Close(); err != nil {
			s.t.Error(err)
		}
	})
	return e
}

func (s *system) converge() (operation.Outcome, error) {
	return s.open().Converge(s.t.Context(), converge.Request{ApplyRequest: documents})
}

func (s *system) must(out operation.Outcome, err error) operation.Outcome {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

// refs lists the branches of the remote with their commits.
func (s *system) refs() string { return gittest.Run(s.t, s.remote, "for-each-ref") }

func (s *system) wantLive(want values) {
	s.t.Helper()
	if diff := cmp.Diff(want, s.live); diff != "" {
		s.t.Fatalf("live values (-want +got):\n%s", diff)
	}
}

// unchanged returns a check that no branch and no live value has changed since.
func (s *system) unchanged() func() {
	refs, live := s.refs(), maps.Clone(s.live)
	return func() {
		s.t.Helper()
		s.wantLive(live)
		if diff := cmp.Diff(refs, s.refs()); diff != "" {
			s.t.Fatalf("branches (-before +after):\n%s", diff)
		}
	}
}

// wantRun checks a run's result and the outcomes of its Units, such as "app verified, net drifted".
func wantRun(t *testing.T, run report.Run, result report.Result, units string) {
	t.Helper()
	var got []string
	for _, u := range run.Units {
		got = append(got, u.Unit+" "+string(u.Outcome.General()))
	}
	if run.Result != result || strings.Join(got, ", ") != units {
		t.Fatalf("want %s with %q, got %s with %q", result, units, run.Result, strings.Join(got, ", "))
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("want an error with %q, got %v", text, err)
	}
}

func (*system) Capabilities() driver.Capabilities {
	return driver.Capabilities{ProposesChanges: true, Replaces: true}
}

func valueOf(u driver.Unit) string { return u.Spec.Path("terraform", "variables", "value").Str() }

func (s *system) changes(u driver.Unit) driver.Changes {
	switch live := s.live[u.QualifiedName]; {
	case live == "":
		return driver.Changes{Create: 1}
	case len(u.Mode.Replace) > 0, live != valueOf(u) && s.immutable[u.QualifiedName]:
		return driver.Changes{Replace: 1}
	case live != valueOf(u):
		return driver.Changes{Update: 1}
	}
	return driver.Changes{}
}

func (s *system) outputs(u driver.Unit) *document.Node {
	return document.NewMap(document.NewField("address", document.NewString(fmt.Sprint(u.QualifiedName, "-", s.generation[u.QualifiedName]))))
}

func (s *system) Plan(_ context.Context, u driver.Unit) (driver.Plan, error) {
	return driver.Plan{Changes: s.changes(u), Text: "value = " + valueOf(u)}, nil
}

func (s *system) Verify(_ context.Context, u driver.Unit) (driver.Drift, error) {
	changes := s.changes(u)
	return driver.Drift{Drifted: changes.Any(), Changes: changes, Outputs: s.outputs(u)}, s.verifyError[u.QualifiedName]
}

func (s *system) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	changes := s.changes(u)
	if u.IsReviewed() && changes.Replace > 0 {
		proposal := driver.Proposal{Changes: changes, Resources: []changeset.Resource{{Address: u.QualifiedName, Action: changeset.Replace}}}
		if err := u.Reviewer.Review(ctx, proposal); err != nil {
			return driver.Result{}, err
		}
	}
	if err := s.applyError[u.QualifiedName]; err != nil {
		return driver.Result{}, err
	}
	s.live[u.QualifiedName] = valueOf(u)
	s.generation[u.QualifiedName] += changes.Create + changes.Replace
	source := u.Spec.Get("source")
	applied := document.NewMap(document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))
	return driver.Result{Changes: changes,
		Result: document.NewMap(document.NewField("applied", applied), document.NewField("outputs", s.outputs(u)))}, nil
}

func (s *system) Destroy(_ context.Context, u driver.Unit) (*document.Node, error) {
	delete(s.live, u.QualifiedName)
	return nil, nil
}

// RunTool prints the Unit's value, and exits with the number of arguments.
func (s *system) RunTool(_ context.Context, u driver.Unit, in driver.Invocation) (int, error) {
	_, err := fmt.Fprintln(in.Stdout, valueOf(u))
	return len(in.Args), err
}
