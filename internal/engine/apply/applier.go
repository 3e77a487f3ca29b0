package apply

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Applier builds and publishes the desired state for one request. A converge calls it repeatedly, because new
// Receipts resolve the references of further Units.
//
// Its settings say what it builds, and only Select narrows them. The other fields are the progress of one run: the Applier owns the result
// of its last build, and replaces that with each build.
type Applier struct {
	// Scope is that of Builder.
	Scope   *environment.Scope
	Builder *builder.Builder
	op      *Operation
	settings

	built  builder.Result
	guards *guard.Guards
	log    *runLog
	byName bool         // see SelectsByName
	freed  *LiftedUnits // the rollbacks whose Units --lift-hold frees
}

// settings are the part of an Applier that decides its candidates, besides the request and the documents. Its copies share all of them.
type settings struct {
	purpose  Purpose
	chain    *Chain   // the approved change that the Applier continues, if any
	selected []string // the Units that a proposal is limited to, sorted; nil for all
	liftable []string // the Units that a selection limits --lift-hold to; nil for all
}

// A runLog has the findings that an Applier has logged, so that a run logs each once.
type runLog struct {
	// clonePending is set until a build has logged how the user's clone differs from the documents. That needs the expanded Stacks.
	clonePending bool
	waits        map[string]string // the reason that was last logged, by Unit
	consumers    map[string]bool   // the Units that only wait for their producers to run
	locks        map[string]bool
	added        []report.Problem // the producers that the selection adds
	returning    []report.Problem // the warnings about rolled-back Artifacts and releases, and about removed outputs
}

// start returns an Applier that has built, seen and logged nothing.
func (op *Operation) start(b *builder.Builder, s settings) *Applier {
	guards := guard.New(op.Builder)
	guards.Select(s.liftable)
	return &Applier{Scope: b.Scope, Builder: b, op: op, settings: s, built: builder.Result{Expansion: b.Unexpanded()}, guards: guards,
		log: &runLog{waits: map[string]string{}, consumers: map[string]bool{}, locks: map[string]bool{}}}
}

// restart is start with the settings and the documents of another Applier.
func (op *Operation) restart(a *Applier, r Request) *Applier {
	return op.start(op.Builder.New(a.Scope, r, a.Documents(), a.purpose.Promoting), a.settings)
}

// Again returns a new Applier for the same request, which has left nothing out yet.
func (a *Applier) Again() *Applier { return a.op.restart(a, a.Builder.Request) }

// DryCopy returns an Applier of this Operation that builds the same candidates as a, but publishes none. A plan can give it predicted
// values without affecting a.
func (op *Operation) DryCopy(a *Applier, view *environment.View) *Applier {
	request := a.Builder.Request
	request.Dry = true
	dry := op.restart(a, request)
	dry.built.Excluded = a.built.Excluded
	dry.Observe(view)
	return dry
}

// Documents returns the documents as the last build or Expand has expanded them.
func (a *Applier) Documents() *builder.Documents { return a.built.Documents }

// Expansion returns the expansion of the last build or Expand.
func (a *Applier) Expansion() builder.Expansion { return a.built.Expansion }

// Chain returns the approved change that the Applier continues, or nil.
func (a *Applier) Chain() *Chain { return a.chain }

// Reporter returns the log of the Applier, which is silent for one of a Quiet or Trial Operation.
func (a *Applier) Reporter() operation.Reporter { return a.op.Report }

// Observe records a view as known to this run. The guards take later differences as the work of other runs.
func (a *Applier) Observe(view *environment.View) { a.guards.Observe(view) }

// ReportClone logs how the user's clone differs from the documents. Call it after a build or Expand.
func (a *Applier) ReportClone(ctx context.Context) { a.guards.ReportClone(ctx, a.built.Expansion) }

// A Guard may refuse to publish a candidate on a view.
type Guard func(context.Context, *environment.View, *desired.Candidate) error

// Check builds the candidate on base and runs the guards against view. Most callers pass the same view twice. The preview of
// a converge passes a base without the Units that the run destroys before it publishes.
func (a *Applier) Check(ctx context.Context, view, base *environment.View) (*desired.Candidate, error) {
	candidate, err := a.Candidate(ctx, base)
	// Outdated documents often fail to build. The guard's error then explains more, so it takes precedence.
	return candidate, cmp.Or(a.Admit(ctx, view, candidate), err)
}

// Admit runs the guards. This is the only list of them: previews, plans, publications and retries all use it. The candidate is
// nil if it could not be built.
func (a *Applier) Admit(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	g, built := a.guards, a.resultOf(c)
	guards := []func(context.Context, *environment.View, builder.Result) error{
		g.Promoted, g.NotEmpty, g.NotHeld, g.NotSuperseded, g.NotOlder, g.Pushed, g.KeepsHotfixes, g.Tested,
		g.NoRevertedRename, a.covered, a.onlySelected,
	}
	for _, check := range guards {
		if err := check(ctx, view, built); err != nil {
			return err
		}
	}
	a.warnOnce(a.liftWarnings(ctx, view, c))
	a.WarnOfVanished(ctx, view, c)
	return nil
}

// WarnOfVanished logs the vanishedWarnings of a candidate, each once.
func (a *Applier) WarnOfVanished(ctx context.Context, view *environment.View, c *desired.Candidate) {
	a.warnOnce(vanishedWarnings(ctx, a.op.Environments.Store.History, view, c))
}

// warnOnce logs the warnings that the Applier has not logged before, and keeps them for Findings.
func (a *Applier) warnOnce(warnings []report.Problem) {
	for _, warning := range warnings {
		if !slices.ContainsFunc(a.log.returning, warning.SameAs) {
			a.log.returning = append(a.log.returning, warning)
			a.op.Report.Emit(warning)
		}
	}
}

// NotHeld is the guard that refuses a candidate of this Applier which changes frozen Units.
func (a *Applier) NotHeld(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	return a.guards.NotHeld(ctx, view, a.resultOf(c))
}

// resultOf returns the result of the last build with any candidate of this Applier, or with nil.
func (a *Applier) resultOf(c *desired.Candidate) builder.Result {
	built := a.built
	built.Candidate = c
	return built
}

// CheckHold returns a *guard.HeldError if the documents would change frozen Units.
func (a *Applier) CheckHold(ctx context.Context, view *environment.View) error {
	if len(view.Holds) == 0 {
		return nil
	}
	candidate, err := a.Candidate(ctx, view)
	return cmp.Or(err, a.NotHeld(ctx, view, candidate))
}

// Expand returns the documents with the Units of their Stacks, without building a candidate.
func (a *Applier) Expand(ctx context.Context, view *environment.View) (_ *builder.Documents, err error) {
	a.built.Expansion, err = a.built.Expand(ctx, view, a.built.Excluded)
	return a.built.Documents, err
}

// Build returns the builder's result for a view: the candidate, still without the records of the operation, and its exclusions.
func (a *Applier) Build(ctx context.Context, view *environment.View, values builder.Predictions) (_ builder.Result, err error) {
	values.Payloads = a.proposedPayloads(view)
	lift := func(built builder.Result) holds.Lift { return a.guards.Lift(view, built) }
	a.built, err = a.Builder.BuildAroundHolds(ctx, view, values, a.built, lift)
	return a.built, err
}

// Candidate builds the candidate for a view, without running the guards.
func (a *Applier) Candidate(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	return a.Predict(ctx, view, builder.Predictions{})
}

// Predict builds a candidate in which planned or assumed values stand in for Receipts that do not exist yet. A candidate
// with such values must not be published.
func (a *Applier) Predict(ctx context.Context, view *environment.View, values builder.Predictions) (*desired.Candidate, error) {
	built, err := a.Build(ctx, view, values)
	if a.log.clonePending { // also if the build failed, because an uncommitted file may be the cause
		a.log.clonePending = false
		a.ReportClone(ctx)
	}
	if err != nil {
		return nil, err
	}
	candidate := built.Candidate
	if err := a.purpose.record(ctx, view, candidate); err != nil {
		return nil, err
	}
	if err := a.recordHotfix(ctx, view, candidate); err != nil {
		return nil, err
	}
	if err := a.recordApproval(view, candidate); err != nil {
		return nil, err
	}
	if a.purpose.hasNoEffect(view, candidate) {
		candidate.Withdraw()
	}
	return candidate, pinProducers(view, candidate)
}

// Proposes reports whether candidates need a pull request.
func (a *Applier) Proposes(view *environment.View) bool {
	return view.Gated() && (a.chain == nil || a.chain.PushRejected)
}

// LeftOut returns the services that the Applier's candidates have left out so far, sorted. A build without documents releases no
// service, and passes on those that the promotion before it left out.
func (a *Applier) LeftOut() selection.Exclusions {
	if a.Documents().FromDesiredState {
		return a.Builder.Request.LeaveOut
	}
	return a.built.Excluded
}

// LeavesOut reports whether the Applier's candidates omit the document of a Unit.
func (a *Applier) LeavesOut(unit string) bool { return a.built.Excluded.Has(unit) }

// NoRevertedRename runs that guard alone, for a candidate of this Applier to which the others do not apply yet.
func (a *Applier) NoRevertedRename(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	return a.guards.NoRevertedRename(ctx, view, a.resultOf(c))
}

// WithLastValues builds a candidate in which consumers do not wait for their changed producers, but take their last values. It shows
// the edits of all levels at once, and must not be published.
func (a *Applier) WithLastValues(ctx context.Context, view *environment.View) (_ *desired.Candidate, err error) {
	a.built, err = a.Builder.Build(ctx, view, builder.LastValues(view.State), a.built)
	return a.built.Candidate, err
}

// ReleasedWithLastValues is WithLastValues without the services that the request or a hold leaves out.
func (a *Applier) ReleasedWithLastValues(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	built, err := a.Build(ctx, view, builder.LastValues(view.State))
	return built.Candidate, err
}
