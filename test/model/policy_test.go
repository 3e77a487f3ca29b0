package model

import (
	"context"
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// setPolicy commits the policy of an environment. The worktree keeps the Environment without one.
func (w *world) setPolicy(env, policy string) {
	file := "deployment/environments/" + env + "/environment.yaml"
	w.extra[file] = strings.Replace(w.files()[file], "spec: {", "spec: {policy: {"+policy+"}, ", 1)
	w.commit()
}

var approvalCode = regexp.MustCompile(`\S+:[0-9a-f]{16}`)

// blocked runs a command that has to block a Unit, and returns the approval code.
func (w *world) blocked(unit string, c command) string {
	w.t.Helper()
	j := w.start(c, fault{})
	for _, u := range j.outcome.Run.Units {
		if u.Unit == unit && u.Is(report.Blocked) {
			return approvalCode.FindString(u.Err)
		}
	}
	w.t.Fatalf("want %s to be blocked, got %s: %v", unit, j.outcome.Run.Result, j.err)
	return ""
}

func withOptions(options planreview.Policy, c command) command {
	return func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		if err := e.Enforce(ctx, "dev", options); err != nil {
			return operation.Outcome{}, err
		}
		return c(ctx, e)
	}
}

// query is like call for an operation without an Outcome.
func query[Request, Result any](method func(*engine.Engine, context.Context, Request) (Result, error), r Request) command {
	return func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		_, err := method(e, ctx, r)
		return operation.Outcome{}, err
	}
}

// operations returns calls of each method of the engine, through which the CLI and the Action do everything. old selects the
// documents before the policy, and good is the deployed state.
func operations(w *world, old apply.Request, good string) map[string][]command {
	type E = engine.Engine
	dev, uid := target("dev"), w.state("dev").Unit("net").Metadata.UID
	return map[string][]command{
		"Apply": {call((*E).Apply, w.documents())},
		"Converge": {w.deploy(), convergeIn("dev"), convergeIn("prod"),
			call((*E).Converge, converge.Request{ApplyRequest: old}),
			call((*E).Converge, converge.Request{ApplyRequest: w.documents(), RepairDrift: true}),
			call((*E).Converge, converge.Request{ApplyRequest: w.documents(), EqualInputs: "carry"})},
		"Enforce": {withOptions(planreview.Policy{Mode: planreview.Warn}, w.deploy()),
			withOptions(planreview.Policy{Approvals: []string{"net:0123456789abcdef"}}, w.deploy())},
		"Reconcile": {replace("net", "id"), call((*E).Reconcile, reconcile.Request{Target: dev, Unit: "net"}),
			call((*E).Reconcile, reconcile.Request{Target: dev, Unit: "net", Reapply: true})},
		"Promote":  {call((*E).Promote, promote.Request{From: "dev", To: "prod", Authored: true, SourceDesiredRevision: good}), convergeIn("prod")},
		"Rollback": {rollBack("dev", good, "cron"), convergeIn("dev")},
		"Hold":     {holdUnits("dev")},
		"LiftHold": {liftHold("dev")},
		// Its own plan is the review once it is confirmed.
		"PromoteAndConverge": {func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
			decline := func(context.Context) error { return errors.New("declined") }
			return e.PromoteAndConverge(ctx, promote.Request{From: "dev", To: "prod", Authored: true, SourceDesiredRevision: good}, decline)
		}},
		"StageSession": {func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
			session := e.StageSession(converge.Request{ApplyRequest: w.documents()}, nil)
			return session.Predict(ctx, session.Converge)
		}},
		"PredictConverge": {func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
			return e.PredictConverge(ctx, converge.Request{ApplyRequest: w.documents()}, nil)
		}},
		"WorkLeft": {func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
			_, err := e.WorkLeft(ctx, converge.Request{ApplyRequest: w.documents()}, report.Run{})
			return operation.Outcome{}, err
		}},
		"RollbackAndConverge": {call((*E).RollbackAndConverge, rollback.Request{Target: dev,
			Selection: rollback.Selection{ToDesiredRevision: good, Reason: "broken", Units: []string{"cron"}}})},
		"Delete": {remove(deletion.Request{Name: "cron"}), convergeIn("dev"),
			call((*E).Reconcile, reconcile.Request{Target: dev, Unit: "cron"}), remove(deletion.Request{Name: "cron", Cancel: true})},
		"Plan":               {call((*E).Plan, plan.Request{ApplyRequest: w.documents()})},
		"PlanWorktree":       {call((*E).PlanWorktree, plan.Request{ApplyRequest: w.documents()})},
		"Verify":             {call((*E).Verify, reconcile.VerifyRequest{Target: dev, SkipUnverifiable: true})},
		"Status":             {call((*E).Status, engine.StatusRequest{Target: dev})},
		"Validate":           {call((*E).Validate, validation.Request{})},
		"Exec":               {query((*E).Exec, reconcile.ExecRequest{Target: dev, Unit: "net", Invocation: driver.Invocation{Args: []string{"apply"}}})},
		"RecoverLeases":      {call((*E).RecoverLeases, unblock.RecoverLeasesRequest{Target: dev, Units: []string{"net"}, Stopped: true})},
		"RecoverOpaqueUnit":  {call((*E).RecoverOpaqueUnit, deletion.RecoverOpaqueRequest{Target: dev, Unit: "net", UID: uid})},
		"ResolveOpaqueUnit":  {call((*E).ResolveOpaqueUnit, deletion.ResolveOpaqueRequest{Target: dev, Unit: "net", UID: uid, Reason: "gone"})},
		"RecoverEffectLease": {query((*E).RecoverEffectLease, unblock.RecoverRequest{Target: dev, Unit: "net", UID: uid})},
		"ConfirmRecovery":    {query((*E).ConfirmRecovery, unblock.ConfirmRecoveryRequest{Target: dev, Unit: "net"})},
		"UnlockState":        {call((*E).UnlockState, unblock.StateRequest{Target: dev, Unit: "net", ID: "1"})},
		"PushUnsavedState":   {call((*E).PushUnsavedState, unblock.StateRequest{Target: dev, Unit: "net"})},
		// These neither publish nor open a driver session.
		"CheckCandidate": nil, "EnvironmentBehind": nil, "EditedSince": nil, "Releases": nil, "ResolveDesired": nil, "RollbackTargets": nil, "Shards": nil,
		"OfferCancellations": nil, "Close": nil, "Complete": nil, "Redact": nil, "Init": nil, "CreateWorkflow": nil, "SourceCommit": nil,
		"UnfinishedByThisRun": nil,
	}
}

func TestNoOperationAppliesABlockedChange(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{leases: true}, "net", "app", "cron")
	w.release("net", "v2")
	w.release("cron", "v2")
	old, want := w.documents(), w.cloud.values()
	w.remote.SetBranch("old", old.SourceRevision)
	w.setPolicy("dev", "reviewedPlan: require")
	w.setPolicy("prod", "reviewedPlan: require")
	code := w.blocked("net", w.deploy())
	w.checkOut("old")

	rows := operations(w, old, good)
	for method := range reflect.TypeFor[*engine.Engine]().Methods() {
		commands, listed := rows[method.Name]
		if !listed {
			t.Errorf("add a row for Engine.%s to operations", method.Name)
		}
		for i, c := range commands {
			t.Logf("%s, call %d", method.Name, i)
			w.start(c, fault{})
			if diff := cmp.Diff(want, w.cloud.values()); diff != "" {
				t.Fatalf("%s changed the infrastructure (-want +got):\n%s", method.Name, diff)
			}
		}
	}
	w.sourceBranch = "old"
	w.start(withOptions(planreview.Policy{SourceBranch: "old"}, w.deploy()), fault{})
	if diff := cmp.Diff(want, w.cloud.values()); diff != "" {
		t.Fatalf("a job of another source branch changed the infrastructure (-want +got):\n%s", diff)
	}
	w.sourceBranch = ""
	w.must(withOptions(planreview.Policy{Approvals: []string{code}}, convergeIn("dev")))
	w.expect("net", observed.Clean, "v2()", "v2()")
}

func TestInvalidEnvironmentKeepsThePolicy(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{}, "net")
	w.setPolicy("dev", "reviewedPlan: require")
	w.release("net", "v2")
	w.setPolicy("dev", "reviewedPlan: of")
	w.blocked("net", w.deploy())
	w.setPolicy("dev", "reviewedPlan: off")
	w.must(w.deploy())
	w.expect("net", observed.Clean, "v2()", "v2()")
}

func TestChangeOfPolicyPublishesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t, settings{devGate: true}, versions{"net": "v1", "shop": "v1"})
	w.extra[templateFile] = template("db: " + unit("", `{fromParameter: {name: version}}, all: {fromEnvironment: {pointer: ""}}`, ""))
	w.commit()
	w.settle(w.deploy())
	for _, policy := range []string{"destroy: approve", "reviewedPlan: require, gateCovers: chain", ""} {
		w.setPolicy("dev", policy)
		want := w.remote.Branches()
		w.must(w.deploy())
		if diff := cmp.Diff(want, w.remote.Branches()); diff != "" {
			t.Errorf("policy {%s} moved branches (-want +got):\n%s", policy, diff)
		}
	}
	w.release("shop", "v2")
	w.check(w.checkCandidate(w.must(w.deploy()).Publication))
}

func TestOptionTightensEqualInputs(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{}, "net", "app")
	w.setPolicy("dev", "equalInputs: carry")
	for option, want := range map[runner.EqualInputs][]string{"": {"net"}, runner.RunEqual: {"net", "app"}} {
		w.release("net", "v1, unused: x"+string(option))
		run := w.must(call((*engine.Engine).Converge, converge.Request{ApplyRequest: w.documents(), EqualInputs: option})).Run
		if !slices.Equal(want, run.DriversRan) {
			t.Errorf("option %q: want drivers for %v, got %v", option, want, run.DriversRan)
		}
	}
}

func TestRollbackNeedsNoReviewOnce(t *testing.T) {
	t.Parallel()
	for name, interruption := range map[string]fault{"complete release": {}, "partial release": {event: fail, at: "second net"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, good := deployed(t, settings{}, "net", "app", "edge", "cron", "shop")
			w.release("net", "v2")
			w.release("shop", "v2")
			w.start(w.deploy(), interruption)
			w.setPolicy("dev", "reviewedPlan: require")
			w.must(rollBack("dev", good))
			for _, step := range []string{"second net", "second app"} {
				if w.start(convergeIn("dev"), fault{event: fail, at: step}).err == nil {
					t.Fatalf("want a failure at %s", step)
				}
			}
			w.must(convergeIn("dev"))
			w.expect("edge", observed.Clean, "v1(v1(v1()))", "v1(v1(v1()))")
			w.expect("shop/web", observed.Clean, "v1(v1())", "v1(v1())")
			w.expectCurrentID("dev", "app")

			w.blocked("net", replace("net", "id"))

			w.release("net", "v1")
			w.release("shop", "v1")
			problems := w.must(w.deploy()).Run.Problems
			if !slices.ContainsFunc(problems, func(p report.Problem) bool { return strings.Contains(p.Message, "its hold remains") }) {
				t.Errorf("want a notice about the hold, got %v", problems)
			}
			w.release("cron", "v2") // the rollback covered it without a change
			w.blocked("cron", w.deploy())
		})
	}
}

// expectCurrentID checks that a consumer runs with the live ID of its producer.
func (w *world) expectCurrentID(env, consumer string) {
	w.t.Helper()
	want, _ := w.cloud.credentials(env + "/" + producers[consumer])
	if _, got := w.cloud.credentials(env + "/" + consumer); got.id != want.id {
		w.t.Fatalf("%s: want the ID %s, got %s", consumer, want.id, got.id)
	}
}
