package engine_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func (s *system) reconcile(r reconcile.Request) (operation.Outcome, error) {
	r.Target = dev
	return s.open().Reconcile(s.t.Context(), r)
}

func (s *system) verify(units ...string) (operation.Outcome, error) {
	return s.open().Verify(s.t.Context(), reconcile.VerifyRequest{Target: dev, Units: units})
}

func TestReconcileRunsADriverOnlyWhenNeededOrAsked(t *testing.T) {
	t.Parallel()
	s := newSystem(t, withLeases)
	wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: "app"})).Run, report.RunWaiting, "app waiting")
	wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: "net"})).Run, report.RunClean, "net applied")
	s.wantLive(values{"net": "v1"})

	s.live["net"] = "edited"
	check := s.unchanged()
	wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: "net"})).Run, report.RunUnchanged, "net unchanged")
	check()

	s.must(s.reconcile(reconcile.Request{Unit: "net", Reapply: true}))
	s.wantLive(values{"net": "v1"})

	s.must(s.reconcile(reconcile.Request{Unit: "net", Replace: []string{"net"}}))
	s.must(s.converge())
	s.wantLive(values{"net": "v1", "app": "net-2"})
}

func TestReconcilePlansWithoutChangingAnything(t *testing.T) {
	t.Parallel()
	s := newSystem(t, withLeases)
	old := s.publish("v2")
	s.publish("v3")
	defer s.unchanged()()
	for want, r := range map[string]reconcile.Request{
		"value = v3":       {Unit: "net", Plan: true},
		"value = v2":       {Unit: "net", Plan: true, DesiredRevision: old},
		"value = fallback": {Unit: "app", Plan: true},
	} {
		run := s.must(s.reconcile(r)).Run
		wantRun(t, run, report.RunPlanned, r.Unit+" planned")
		if got := run.Units[0].PlanText; got != want {
			t.Errorf("want the plan %q, got %q", want, got)
		}
	}
}

func TestRefusedReconcileChangesNothing(t *testing.T) {
	t.Parallel()
	s := newSystem(t, withLeases)
	old := s.publish("v2")
	s.publish("v3")
	s.config.Confirm = func(context.Context, report.Preview) error { return errors.New("declined") }
	defer s.unchanged()()
	for want, r := range map[string]reconcile.Request{
		"nett":                          {Unit: "nett"},
		"nothing to rebuild":            {Unit: "net", Rebuild: true},
		"only the newest desired state": {Unit: "net", DesiredRevision: old},
		"declined":                      {Unit: "net"},
	} {
		_, err := s.reconcile(r)
		wantError(t, err, want)
	}
}

func TestReconcileTearsDownConsumersFirst(t *testing.T) {
	t.Parallel()
	s := deployedSystem(t, withLeases)
	for _, unit := range []string{"app", "net"} {
		s.must(s.open().Delete(t.Context(), deletion.Request{Target: dev, Name: unit}))
	}
	check := s.unchanged()
	wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: "net"})).Run, report.RunWaiting, "net waiting")
	wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: "app", Plan: true})).Run, report.RunWaiting, "app waiting")
	_, err := s.reconcile(reconcile.Request{Unit: "app", Replace: []string{"app"}})
	wantError(t, err, "marked for deletion")
	check()

	for _, unit := range []string{"app", "net"} {
		wantRun(t, s.must(s.reconcile(reconcile.Request{Unit: unit})).Run, report.RunClean, unit+" destroyed")
	}
	s.wantLive(values{})
	if got := s.must(s.reconcile(reconcile.Request{Unit: "net"})).Run.Units[0].Reason; !got.Has(reason.Finalized) {
		t.Errorf("want a repeated teardown to find the deletion finalized, got %q", got)
	}
}

func TestVerifySeparatesDriftFromFailuresAndPendingWork(t *testing.T) {
	t.Parallel()
	s := deployedSystem(t, withLeases)
	wantRun(t, s.must(s.verify()).Run, report.RunClean, "app verified, net verified")

	s.live["app"] = "edited"
	s.generation["net"]++ // only the recorded output differs
	check := s.unchanged()
	out, err := s.verify()
	wantRun(t, out.Run, report.RunDrifted, "app drifted, net drifted")
	if !errors.As(err, new(*reconcile.DriftError)) {
		t.Fatalf("want a DriftError, got %v", err)
	}

	s.verifyError["net"] = errors.New("access denied")
	out, err = s.verify()
	wantRun(t, out.Run, report.RunFailed, "app drifted, net failed")
	if !errors.As(err, new(*operation.DriverError)) {
		t.Fatalf("want a DriverError, got %v", err)
	}
	_, err = s.verify("nett")
	wantError(t, err, "nett")
	check()

	s.publish("v2")
	wantRun(t, s.must(s.verify("net")).Run, report.RunWaiting, "net waiting")
}

func TestExecRunsTheToolWithResolvedVariables(t *testing.T) {
	t.Parallel()
	s := newSystem(t, withLeases)
	var stdout strings.Builder
	exec := func(unit string) (int, error) {
		in := driver.Invocation{Args: []string{"state", "list"}, Stdout: &stdout, Stderr: io.Discard}
		return s.open().Exec(t.Context(), reconcile.ExecRequest{Target: dev, Unit: unit, Invocation: in})
	}
	_, err := exec("app")
	wantError(t, err, "not resolved yet")
	_, err = exec("nett")
	wantError(t, err, "nett")

	s.must(s.converge())
	if code, err := exec("app"); code != 2 || err != nil || stdout.String() != "net-1\n" {
		t.Errorf("want the tool's exit code 2 and the address of net, got %d, %q, %v", code, stdout.String(), err)
	}
	s.wantLeased()
}
