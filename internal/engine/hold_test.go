package engine

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A site is an environment whose driver remembers the value that each Unit deployed and outputs it.
type site struct {
	drivertest.Stub
	chain
	t    *testing.T
	live map[string]string
	// before runs before a Unit is deployed; its error fails the Unit.
	before func(unit, value string) error
	// runs lists the Units that were deployed.
	runs []driver.Unit
}

func newSite(t *testing.T) *site {
	t.Helper()
	return &site{chain: newChain(t, "null"), t: t, live: map[string]string{}}
}

func (s *site) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	value := u.Spec.Path("terraform", "variables", "value")
	if s.before != nil {
		if err := s.before(u.QualifiedName, value.Str()); err != nil {
			return driver.Result{}, err
		}
	}
	s.live[u.QualifiedName], s.runs = value.Str(), append(s.runs, u)
	result, err := stubDriver{}.Reconcile(ctx, u)
	result.Result = result.Result.With("outputs", document.NewMap(document.NewField("url", value)))
	return result, err
}

func (s *site) Destroy(_ context.Context, u driver.Unit) (*document.Node, error) {
	delete(s.live, u.QualifiedName)
	return document.NewMap(), nil
}

func (s *site) engine() *Engine {
	e, err := Open(s.t.Context(), Config{Repository: s.clone, Directory: s.clone,
		Settings: runner.Settings{Temp: s.t.TempDir(), Drivers: driver.NewRegistry(s), MaxParallel: 1}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = e.Close() })
	return e
}

func (s *site) file(name, text string) {
	gittest.Write(s.t, filepath.Join(s.clone, "deployment/environments/dev", name), text)
}

func siteSpec(variables string) string {
	return "{source: {path: module}, terraform: {variables: {value: " + variables + "}, observeOutputs: [url]}}"
}

func outputOf(unit string) string {
	return "{fromReceipt: {unit: " + unit + ", pointer: /outputs/url}}"
}

func (s *site) unit(name, variables string) {
	s.file("units/"+name+".yaml", "{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, metadata: {name: "+name+"}, spec: "+siteSpec(variables)+"}")
}

// stack writes the Stack shop, with the Units db and api, into a directory.
func (s *site) stack(dir, db, api string, parameters ...string) {
	unit := func(variables string) string {
		return "{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: " + siteSpec(variables) + "}"
	}
	s.file(dir+"/stack-templates/shop.yaml", "{apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: shop}, spec: {parameters: ["+strings.Join(parameters, ", ")+"], unitTemplates: {db: "+unit(db)+", api: "+unit(api)+"}}}")
	s.file(dir+"/stacks/shop.yaml", "{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: shop}, spec: {template: shop}}")
}

func (s *site) gate() {
	s.file("environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {changeGate: pullRequest}}")
}

func (s *site) push() {
	if gittest.Run(s.t, s.clone, "status", "--porcelain") != "" {
		gittest.CommitAndPush(s.t, s.clone, "change")
	}
}

// converge pushes the worktree and converges it.
func (s *site) converge(want report.Result, options ...func(*converge.Request)) operation.Outcome {
	s.t.Helper()
	s.push()
	r := converge.Request{ApplyRequest: s.request("HEAD")}
	for _, option := range options {
		option(&r)
	}
	out, err := s.engine().Converge(s.t.Context(), r)
	if out.Run.Result != want || (err != nil) != (want == report.RunFailed) {
		s.t.Fatalf("want %s, got %s (%v): %v %v", want, out.Run.Result, err, outcomes(out.Run), out.Run.Problems)
	}
	return out
}

func (s *site) rollback(to operation.Outcome, units ...string) (operation.Outcome, error) {
	return s.engine().Rollback(s.t.Context(), rollback.Request{Target: environment.Target{Environment: "dev"},
		Selection: rollback.Selection{ToDesiredRevision: to.Run.DesiredRevision, Reason: "incident", Units: units}})
}

func (s *site) mustRollback(to operation.Outcome, units ...string) operation.Outcome {
	s.t.Helper()
	out, err := s.rollback(to, units...)
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

func (s *site) wantLive(value string, units ...string) {
	s.t.Helper()
	for _, name := range units {
		if s.live[name] != value {
			s.t.Fatalf("want %s to run with %q, got %v", name, value, s.live)
		}
	}
}

// badRelease deploys "first" and then "bad" to net, app and web. It returns the first run.
func (s *site) badRelease() operation.Outcome {
	s.t.Helper()
	good := s.converge(report.RunClean)
	s.write(s.t, "bad")
	s.converge(report.RunClean)
	return good
}

func TestRunningConvergeKeepsRollback(t *testing.T) {
	t.Parallel()
	for _, lift := range []bool{false, true} {
		s := newSite(t)
		good := s.badRelease()
		s.unit("slow", "one")
		s.before = func(unit, _ string) (err error) {
			if unit == "slow" {
				_, err = s.rollback(good, "net")
			}
			return err
		}
		out := s.converge(report.RunHeld, func(r *converge.Request) { r.LiftHold = lift })
		if problems := fmt.Sprint(out.Run.Problems); !strings.Contains(problems, "net is left out: it is on hold") {
			t.Errorf("--lift-hold is %t, and the warnings are %s", lift, problems)
		}
		s.wantLive("first", "net", "app", "web")
	}
}

func TestPublicationRetryKeepsRollback(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	good := s.badRelease()
	s.write(t, "worse")
	e := s.engine()
	e.converge.Confirm.Prompt = func(_ context.Context, preview report.Preview) error {
		if !preview.Further {
			s.mustRollback(good) // between the guards and the push
		}
		return nil
	}
	if out, err := e.Converge(t.Context(), converge.Request{ApplyRequest: s.request("HEAD")}); err != nil || out.Run.Result != report.RunHeld {
		t.Fatalf("want held, got %s, %v", out.Run.Result, err)
	}
	s.wantLive("first", "net", "app", "web")
}

func TestRevertDeploysUnderHold(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.mustRollback(s.badRelease())
	s.unit("new", "one")
	s.write(t, "first")
	s.converge(report.RunClean)
	s.wantLive("first", "net", "app", "web")
	s.wantLive("one", "new")
}

func TestHeldConsumerIgnoresProducerThatWasNotRolledBack(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.mustRollback(s.badRelease(), "app")
	s.write(t, "worse") // app waits for net, so the conflict shows only after net has run
	s.converge(report.RunHeld)
	s.wantLive("first", "app", "web")
	s.write(t, "first")
	s.converge(report.RunClean)
	s.wantLive("first", "net", "app", "web")
}

func TestRollbackReachesWaitingConsumers(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	good := s.badRelease()
	s.write(t, "broken")
	s.before = func(string, string) error { return errors.New("broken") }
	s.converge(report.RunFailed)
	s.before = nil
	s.mustRollback(good)
	s.converge(report.RunHeld)
	s.wantLive("first", "net", "app", "web")
}

func TestProposedRollbackKeepsEarlierHold(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	good := s.badRelease()
	s.mustRollback(good, "web")
	s.gate()
	s.mustRollback(good) // never merged
	if out := s.converge(report.RunHeld); out.Publication.CandidateRef != "" {
		t.Errorf("proposed %v", out.Publication.Units)
	}
}

func TestFailedRollbackKeepsEarlierHold(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	good := s.badRelease()
	s.mustRollback(good, "web")
	gittest.Program(t, filepath.Join(s.remote, "hooks/update"), "#!/bin/sh\n[ \"$1\" != refs/heads/gitopsctr/desired/dev ]\n")
	if _, err := s.rollback(good); err == nil {
		t.Fatal("want the push to be refused")
	}
	s.converge(report.RunHeld)
	s.wantLive("first", "web")
}

func TestRolledBackPreview(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	const dir = "deployment/environments/dev/"
	open := func(r *converge.Request) {
		r.Authored, r.Partition, r.Files = false, "pr", []string{dir + "pr/stacks", dir + "pr/stack-templates"}
	}
	deploy := func(value string, want report.Result) operation.Outcome {
		t.Helper()
		s.stack("pr", value, outputOf("db"))
		return s.converge(want, open)
	}
	good := deploy("good", report.RunClean)
	deploy("bad", report.RunClean)
	s.mustRollback(good)
	deploy("bad", report.RunHeld)
	s.wantLive("good", "shop/db", "shop/api")
	deploy("good", report.RunClean)

	s.file("closed/.keep", "")
	s.converge(report.RunClean, open, func(r *converge.Request) { r.Files, r.AllowEmpty = []string{dir + "closed"}, true })
	s.wantLive("", "shop/db", "shop/api")
	deploy("reopened", report.RunClean)
	deploy("changed", report.RunClean)
	s.wantLive("changed", "shop/db", "shop/api")
}
