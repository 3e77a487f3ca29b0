package engine

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/gate"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/recovery"
	"github.com/gitopsctr/gitopsctr/internal/engine/repair"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// wire gives each operation its dependencies.
func (e *Engine) wire(documents *builder.Reader) {
	e.Checkout = &Checkout{store: e.store, environments: e.environments, work: e.work, root: e.root, directory: e.Directory, emit: e.emit}
	e.Inspect = &inspect.Reader{Environments: e.environments, Runner: e.runner, Reviews: e.changes.Reviews, Emit: e.emit,
		Inputs: func(commit *gitstate.Snapshot, s *environment.Scope) (*source.Index, error) {
			return source.NewIndex(builder.OverlaySource(source.OfCommit(commit), authored.Follow(commit).Of(e.work.Home()), s, nil))
		}}
	e.report = operation.Reporter{Emit: e.emit, Now: e.Now, Offline: e.Offline}
	confirm := operation.Confirmer{Prompt: e.Confirm, MayPush: e.store.Publisher.MayPush, Emit: e.emit}
	drivers := operation.Drivers{Runner: e.runner, Analyzer: e.analyzer}
	rollbacks := rollback.Builder{Store: e.store, Runner: e.runner}

	e.apply = &apply.Service{Environments: e.environments, Builder: documents, Publisher: e.changes, Runner: e.runner,
		Inspect: e.Inspect, Confirm: confirm, Report: e.report}
	e.promote = &promote.Service{Environments: e.environments, Apply: e.apply, Inspect: e.Inspect, Report: e.report,
		Sources: promotion.Reader{Store: e.store, Emit: e.emit}}
	e.gate = &gate.Service{Environments: e.environments, Apply: e.apply, Promote: e.promote, Rollbacks: rollbacks,
		Report: e.report}
	e.plan = &plan.Service{Environments: e.environments, Apply: e.apply, Gate: e.gate, Drivers: drivers, Inspect: e.Inspect,
		Report: e.report}
	e.converge = &converge.Service{Environments: e.environments, Apply: e.apply, Gate: e.gate, Drivers: drivers,
		Inspect: e.Inspect, Confirm: confirm, Report: e.report}
	e.reconcile = &reconcile.Service{Environments: e.environments, Apply: e.apply, Drivers: drivers, Inspect: e.Inspect,
		Confirm: confirm, Report: e.report}
	e.repair = &repair.Service{Environments: e.environments, Converge: e.converge, Reconcile: e.reconcile}
	e.deletion = &deletion.Service{Environments: e.environments, Apply: e.apply, Runner: e.runner, Analyzer: e.analyzer,
		Confirm: confirm, Report: e.report}
	e.rollback = &rollback.Service{Environments: e.environments, Apply: e.apply, Rollbacks: rollbacks, Runner: e.runner,
		Inspect: e.Inspect, Report: e.report, Plan: func(ctx context.Context, t Target, candidate string, restored []string) (Outcome, error) {
			return e.Plan(ctx, PlanRequest{ApplyRequest: ApplyRequest{Target: t}, Candidate: candidate, RolledBack: restored})
		}}
	e.recovery = &recovery.Service{Environments: e.environments, Runner: e.runner, Report: e.report}
}

// Apply publishes desired state built from documents.
func (e *Engine) Apply(ctx context.Context, r ApplyRequest) (Outcome, error) {
	return e.apply.Apply(ctx, r)
}

// Converge runs drivers until nothing is left to do.
func (e *Engine) Converge(ctx context.Context, r ConvergeRequest) (Outcome, error) {
	if r.RepairDrift {
		return e.repair.Repair(ctx, r)
	}
	return e.converge.Converge(ctx, r)
}

// Promote applies documents with the values of another environment.
func (e *Engine) Promote(ctx context.Context, r PromoteRequest) (Outcome, error) {
	return e.promote.Promote(ctx, r)
}

// Rollback publishes an earlier desired state again.
func (e *Engine) Rollback(ctx context.Context, r RollbackRequest) (Outcome, error) {
	return e.rollback.Rollback(ctx, r)
}

// LiftHold resumes deployments after a rollback.
func (e *Engine) LiftHold(ctx context.Context, r LiftRequest) (Outcome, error) {
	return e.rollback.LiftHold(ctx, r)
}

// Delete marks a resource for deletion.
func (e *Engine) Delete(ctx context.Context, r DeleteRequest) (Outcome, error) {
	return e.deletion.Delete(ctx, r)
}

// Exec runs a command of one Unit's tool and returns its exit code.
func (e *Engine) Exec(ctx context.Context, r ExecRequest) (int, error) {
	return e.reconcile.Exec(ctx, r)
}

// Verify detects drift.
func (e *Engine) Verify(ctx context.Context, r VerifyRequest) (Outcome, error) {
	return e.reconcile.Verify(ctx, r)
}

// RecoverOpaqueUnit restores a Unit that is readable again.
func (e *Engine) RecoverOpaqueUnit(ctx context.Context, r RecoverOpaqueRequest) (Outcome, error) {
	return e.deletion.RecoverOpaqueUnit(ctx, r)
}

// ResolveOpaqueUnit finalizes an unreadable Unit.
func (e *Engine) ResolveOpaqueUnit(ctx context.Context, r ResolveOpaqueRequest) (Outcome, error) {
	return e.deletion.ResolveOpaqueUnit(ctx, r)
}

// RecoverLeases releases the leases of finished runs.
func (e *Engine) RecoverLeases(ctx context.Context, r RecoverLeasesRequest) (Outcome, error) {
	return e.recovery.RecoverLeases(ctx, r)
}

// Plan previews a converge.
func (e *Engine) Plan(ctx context.Context, r PlanRequest) (Outcome, error) {
	r.ReportDir = e.Checkout.reportDirectory(r.ReportDir)
	return e.plan.Plan(ctx, r)
}

// Reconcile runs the driver of one Unit.
func (e *Engine) Reconcile(ctx context.Context, r ReconcileRequest) (Outcome, error) {
	r.ReportDir = e.Checkout.reportDirectory(r.ReportDir)
	return e.reconcile.Reconcile(ctx, r)
}

// Shards splits the Units into independent groups.
func (e *Engine) Shards(ctx context.Context, r ApplyRequest, n int) ([][]string, error) {
	return e.plan.Shards(ctx, r, n)
}

// CheckCandidate verifies a candidate before it is merged.
func (e *Engine) CheckCandidate(ctx context.Context, c CandidateCheck) error {
	return e.gate.CheckCandidate(ctx, c)
}

// EnvironmentBehind finds the environment of a desired branch.
func (e *Engine) EnvironmentBehind(ctx context.Context, branch string) (name, revision string, err error) {
	return e.gate.EnvironmentBehind(ctx, branch)
}

// RollbackTargets lists the states that a rollback can restore.
func (e *Engine) RollbackTargets(ctx context.Context, t Target, limit int) ([]inspect.Event, error) {
	return e.rollback.Targets(ctx, t, limit)
}

// RecoverEffectLease removes one abandoned lease.
func (e *Engine) RecoverEffectLease(ctx context.Context, r RecoverRequest) (string, error) {
	return e.recovery.RecoverEffectLease(ctx, r)
}

// ConfirmRecovery releases a Unit after state recovery.
func (e *Engine) ConfirmRecovery(ctx context.Context, r ConfirmRecoveryRequest) (string, error) {
	return e.recovery.ConfirmRecovery(ctx, r)
}

// GateCoverings returns the valid values of GateCovers.
func GateCoverings() []string { return apply.GateCoverings() }
