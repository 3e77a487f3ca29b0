package apply

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// Applied is the result of Applier.Apply.
type Applied struct {
	// Outcome has a view also after an error. Its publication is empty for a no-op and a dry run.
	publish.Result
	// Candidate is nil after an error.
	Candidate *desired.Candidate
	// Locked has the Units whose changes were left out, because they or a dependency have a lease, or lack an approval.
	Locked map[string]Lock
}

// Apply builds the candidate and publishes it, or proposes it behind a change gate. If the desired or the hold branch moves before
// the push, the build and all guards are repeated. confirm, if set, is the last guard before a publication.
func (a *Applier) Apply(ctx context.Context, view *environment.View, confirm Guard) (Applied, error) {
	if err := view.Rules.CheckWritable(); err != nil && !a.Builder.Request.Dry {
		return Applied{Result: publish.Result{View: view}}, err
	}
	p := &publication{applier: a, op: a.op, confirm: confirm}
	done, err := p.run(ctx, view)
	withheld := len(p.locked) > 0 && done.Revision == ""
	if err != nil || withheld {
		done.View = p.reinstateHolds(ctx, done.View, view.Desired)
	}
	if err != nil {
		return Applied{Result: done, Locked: p.locked}, err
	}
	return Applied{Result: done, Candidate: p.candidate, Locked: p.locked}, nil
}

// A publication is one call of Apply. It makes another attempt whenever a branch has moved before its push.
type publication struct {
	applier *Applier
	op      *Operation
	confirm Guard

	// candidate, locked and prunings are those of the last attempt.
	candidate *desired.Candidate
	locked    lockSet
	prunings  Prunings
	// lifted are the holds that any attempt has lifted, as they were before.
	lifted holds.List
}

func (p *publication) run(ctx context.Context, view *environment.View) (publish.Result, error) {
	a := p.applier
	view, err := p.prepare(ctx, view)
	if err != nil {
		return publish.Result{View: view}, err
	}
	if a.Builder.Request.Dry || len(p.candidate.Edits()) == 0 {
		p.reportUnpublished(view)
		prunings, err := a.Prunings(ctx, view, p.candidate)
		a.warnOnce(prunings.Warnings())
		return publish.Result{View: view}, err
	}
	done, err := p.op.Publisher.Publish(ctx, view, publish.ChangeBuilder{
		Approved: !a.Proposes(view),
		Moved:    func(view *environment.View) (*environment.View, error) { return p.prepare(ctx, view) },
		Make:     func(view *environment.View) (*publish.Change, error) { return p.change(ctx, view, p.candidate) },
		Admit: func(view *environment.View, pinned map[string]*gitstate.Snapshot, _ *publish.Change) ([]gitstate.Edit, error) {
			return p.admittedEdits(ctx, view, pinned, p.candidate)
		},
	})
	if a.chain != nil && !a.chain.PushRejected {
		err = p.advanceChain(done, err)
	}
	if err != nil {
		return done, err
	}
	a.Observe(done.View)
	p.reportLocked()
	isLocked := func(pruning *planreview.Pruning) bool { return p.locked.has(pruning.Approval.Unit) }
	p.op.ReportApproved(slices.DeleteFunc(p.prunings, isLocked))
	return done, nil
}

// prepare starts an attempt: it builds the candidate for a view and runs the guards. Except in a dry run, it then asks for confirmation and
// lifts the holds that the request lifts. It returns the view without those holds, and with the other environments that the candidate
// has read.
func (p *publication) prepare(ctx context.Context, view *environment.View) (*environment.View, error) {
	a := p.applier
	p.candidate = nil
	p.locked, p.prunings = lockSet{}, nil
	candidate, err := a.Check(ctx, view, view)
	if err != nil {
		return view, err
	}
	view = view.WithExternal(candidate.External)
	if !a.Builder.Request.Dry {
		if p.confirm != nil && len(candidate.Edits()) > 0 {
			if err := p.confirm(ctx, view, candidate); err != nil {
				return view, err
			}
		}
		if view, err = p.lift(ctx, view); err != nil {
			return view, err
		}
	}
	a.ReportWaits(candidate)
	p.candidate = candidate
	return view, nil
}
