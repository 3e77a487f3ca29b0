package apply

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Applier builds and publishes the desired state for one request. A converge calls it repeatedly, because new
// Receipts resolve the references of further Units.
type Applier struct {
	// Scope is that of Builder.
	Scope   *environment.Scope
	Builder *builder.Builder
	Guards  *builder.Guards

	// ReportsClone makes the next build log how the user's clone differs from the documents that the run uses. The
	// report waits for a build because it needs the expanded Stacks.
	ReportsClone bool
	// GateCovers is that of the request, or the one that the policy puts in its place.
	GateCovers string
	// Chain is the approved change that this applier continues, if any.
	Chain *Chain

	// Locked has the Units whose changes the last publication left out, because a lease locks them or a dependency.
	Locked map[string]Lock
	// Reported maps waiting Units to the reason that was last logged.
	Reported map[string]string

	op              *Operation
	purpose         Purpose
	selected        []string             // the Units that a proposal is limited to, sorted; nil for all
	excluded        selection.Exclusions // the services that the last build left out
	liftable        []string             // the Units that a selection limits --lift-hold to; nil for all
	byName          bool                 // see SelectsByName
	added           []report.Problem     // the producers that the selection adds
	returning       []report.Problem     // the warnings about rolled-back Artifacts and releases
	freed           *Lifted              // the rollbacks whose Units --lift-hold frees
	lifted          holds.List           // the holds that the current Apply has lifted, as they were before
	announced       []string             // the left-out services that AnnounceSeparations has logged
	loggedLocks     map[string]bool
	loggedConsumers map[string]bool
}

// Documents returns the documents as the last build or Expand has expanded them.
func (a *Applier) Documents() *builder.Documents { return a.Builder.Documents() }

// DryCopy returns an Applier of this Operation that builds the same candidates as a, but publishes none. A plan can give it predicted values
// without affecting a.
func (op *Operation) DryCopy(a *Applier, view *environment.View) *Applier {
	request := a.Builder.Request
	request.Dry = true
	dry := op.New(a.Scope, request, a.Documents(), a.purpose)
	dry.GateCovers = a.GateCovers
	dry.Chain = a.Chain
	dry.selected = a.selected
	dry.excluded = a.excluded
	dry.Guards.Select(a.liftable)
	dry.Guards.Observe(view)
	return dry
}

// A Guard may refuse to publish a candidate on a view.
type Guard func(context.Context, *environment.View, *desired.Candidate) error

// Apply builds the candidate and publishes it, or proposes it behind a change gate. If the desired or the hold branch moves before
// the push, the build and all guards are repeated. The publication is empty for a no-op and a dry run, and the Outcome has a view also
// after an error. confirm, if set, is the last guard before a publication.
func (a *Applier) Apply(ctx context.Context, view *environment.View, confirm Guard) (*desired.Candidate, publish.Outcome, error) {
	if err := view.Rules.CheckWritable(); err != nil && !a.Builder.Request.Dry {
		return nil, publish.Outcome{View: view}, err
	}
	a.lifted = nil
	candidate, done, err := a.apply(ctx, view, confirm)
	withheld := len(a.Locked) > 0 && done.Revision == ""
	if err != nil || withheld {
		done.View = a.reinstateHolds(ctx, done.View, view.Desired)
	}
	return candidate, done, err
}

func (a *Applier) apply(ctx context.Context, view *environment.View, confirm Guard) (*desired.Candidate, publish.Outcome, error) {
	candidate, view, err := a.prepare(ctx, view, confirm)
	if err != nil {
		return nil, publish.Outcome{View: view}, err
	}
	if a.Builder.Request.Dry || len(candidate.Edits()) == 0 {
		a.reportUnpublished(view, candidate)
		return candidate, publish.Outcome{View: view}, nil
	}
	done, err := a.op.Publisher.Publish(ctx, view, publish.Maker{
		Approved: !a.Proposes(view),
		Moved: func(view *environment.View) (prepared *environment.View, err error) {
			candidate, prepared, err = a.prepare(ctx, view, confirm)
			return prepared, err
		},
		Make: func(view *environment.View) (*publish.Change, error) { return a.change(ctx, view, candidate) },
		Admit: func(view *environment.View, pinned map[string]*gitstate.Snapshot, _ *publish.Change) ([]gitstate.Edit, error) {
			return a.unlockedEdits(ctx, view, pinned, candidate)
		},
	})
	if a.Chain != nil && !a.Chain.PushRejected {
		err = a.advanceChain(done.View, candidate, done.Publication, err)
	}
	if err != nil {
		return nil, done, err
	}
	a.Guards.Observe(done.View)
	a.reportLocked()
	return candidate, done, nil
}

// prepare builds the candidate for a view and runs the guards. Except in a dry run, it then asks for confirmation and lifts the holds
// that the request lifts. It returns the view without those holds, and with the other environments that the candidate has read.
func (a *Applier) prepare(ctx context.Context, view *environment.View, confirm Guard) (*desired.Candidate, *environment.View, error) {
	candidate, err := a.Check(ctx, view, view)
	a.Locked = map[string]Lock{}
	if err != nil {
		return nil, view, err
	}
	view = view.WithExternal(candidate.External)
	if !a.Builder.Request.Dry {
		if confirm != nil && len(candidate.Edits()) > 0 {
			if err := confirm(ctx, view, candidate); err != nil {
				return nil, view, err
			}
		}
		if view, err = a.lift(ctx, view); err != nil {
			return nil, view, err
		}
	}
	a.ReportWaits(candidate)
	return candidate, view, nil
}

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
	g := a.Guards
	for _, guard := range []Guard{g.Promoted, g.NotEmpty, a.NotHeld, g.NotSuperseded, g.NotOlder, g.Pushed, a.CheckCovered, a.onlySelected} {
		if err := guard(ctx, view, c); err != nil {
			return err
		}
	}
	a.warnOfReturningArtifacts(ctx, view, c)
	a.warnOfComebacks(ctx, view, c)
	return nil
}

// NotHeld is the guard that refuses a candidate of this Applier which changes frozen Units.
func (a *Applier) NotHeld(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	return a.Guards.NotHeld(ctx, view, builder.Result{Candidate: c, Excluded: a.excluded})
}

// CheckHold returns a *builder.HeldError if the documents would change frozen Units.
func (a *Applier) CheckHold(ctx context.Context, view *environment.View) error {
	if len(view.Holds) == 0 {
		return nil
	}
	candidate, err := a.Candidate(ctx, view)
	return cmp.Or(err, a.NotHeld(ctx, view, candidate))
}

// Expand returns the documents with the Units of their Stacks, without building a candidate.
func (a *Applier) Expand(ctx context.Context, view *environment.View) (*builder.Documents, error) {
	return a.Builder.Expand(ctx, view, a.excluded)
}

// Build returns the builder's result for a view: the candidate, still without the records of the operation, and its exclusions.
func (a *Applier) Build(ctx context.Context, view *environment.View, values builder.Predictions) (builder.Result, error) {
	values.Payloads = a.proposedPayloads(view)
	built, err := a.Guards.BuildAroundHolds(ctx, view, values, a.excluded)
	a.excluded = built.Excluded
	return built, err
}

// Candidate builds the candidate for a view, without running the guards.
func (a *Applier) Candidate(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	return a.Predict(ctx, view, builder.Predictions{})
}

// Predict builds a candidate in which planned or assumed values stand in for Receipts that do not exist yet. A candidate
// with such values must not be published.
func (a *Applier) Predict(ctx context.Context, view *environment.View, values builder.Predictions) (*desired.Candidate, error) {
	built, err := a.Build(ctx, view, values)
	if a.ReportsClone { // also if the build failed, because an uncommitted file may be the cause
		a.ReportsClone = false
		a.Guards.ReportClone(ctx)
	}
	if err != nil {
		return nil, err
	}
	candidate := built.Candidate
	if err := a.purpose.record(view, candidate); err != nil {
		return nil, err
	}
	if err := a.recordApproval(view, candidate); err != nil {
		return nil, err
	}
	if a.hasNoEffect(view, candidate) {
		candidate.Withdraw()
	}
	return candidate, pinProducers(view, candidate)
}

// hasNoEffect reports whether a candidate has nothing to deploy or review.
func (a *Applier) hasNoEffect(view *environment.View, c *desired.Candidate) bool {
	blocks := view.State.Blocks
	if a.purpose.onlyUnitChanges && len(c.ChangedUnits())+len(c.Blocks)+len(blocks) == 0 {
		return true
	}
	return c.OnlyNotesFailedRenderings(blocks) || (view.Gated() && c.OnlyNotesWaits(blocks))
}

// Proposes reports whether candidates need a pull request.
func (a *Applier) Proposes(view *environment.View) bool {
	return view.Gated() && (a.Chain == nil || a.Chain.PushRejected)
}
