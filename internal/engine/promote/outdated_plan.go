package promote

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A planCheck refuses a reviewed plan that became outdated while it waited for its approval.
type planCheck struct {
	plan      *changeset.Record
	promotion *promotion
	// candidate was built on view.
	view      *environment.View
	candidate *desired.Candidate
}

func (k planCheck) run(ctx context.Context) error {
	err := k.checkHistory(ctx)
	if err == nil {
		err = k.checkShown(ctx)
	}
	if err == nil || ctx.Err() != nil {
		return err
	}
	return &OutdatedError{err}
}

// An OutdatedError refuses a reviewed plan before anything has changed. The remedy is a new plan.
type OutdatedError struct{ cause error }

func (e *OutdatedError) Error() string { return e.cause.Error() }
func (e *OutdatedError) Unwrap() error { return e.cause }

// checkHistory refuses the plan if either environment has since rolled back the planned release, or if the target has since received a
// commit, such as a hotfix, that the promotion would drop.
func (k planCheck) checkHistory(ctx context.Context) error {
	p, view, planned := k.promotion, k.view, k.plan.Promotion
	w, err := k.comparedStates(ctx)
	if err != nil {
		return fmt.Errorf("compare the reviewed plan with the present state: %w", err)
	}
	withdrawn, err := w.Withdrawn(ctx, p.content.source, cmp.Or(planned.SourceHead, planned.DesiredRevision))
	if err != nil {
		return err
	}
	if withdrawn != "" {
		return fmt.Errorf("the reviewed plan is outdated: since it was made, %s; plan and promote again", withdrawn)
	}
	if planned.Base == view.Desired.Revision() {
		return nil
	}
	if err := k.checkLaterRollbacks(ctx); err != nil {
		return err
	}
	var drops []string
	for _, name := range view.State.Names() {
		lost, err := w.Drops(ctx, name, p.envs.documentsOf(p.applier.Documents(), name))
		if err != nil {
			return fmt.Errorf("cannot check that the reviewed plan keeps what %s has got since: %w; plan and promote again", name, err)
		}
		if lost != "" {
			drops = append(drops, name+": "+lost)
		}
	}
	if len(drops) == 0 {
		return nil
	}
	return fmt.Errorf("the reviewed plan is outdated: it would drop commits that %s has got since it was made (%s); "+
		"merge them into the branch that %s runs, then plan and promote again", view.Environment, strings.Join(drops, "; "), p.envs.source.Environment)
}

// checkLaterRollbacks refuses a reviewed plan that would undo a service's rollback, which its reviewer could not know of.
// While the hold of that rollback lasts, the service is left out instead.
func (k planCheck) checkLaterRollbacks(ctx context.Context) error {
	p, view := k.promotion, k.view
	rollbacks, err := holds.RollbacksSince(ctx, p.op.Environments.Store, view.Desired, k.plan.Promotion.Base)
	if err != nil || len(rollbacks) == 0 {
		return err
	}
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return err
	}
	candidate, err := in.buildTrial(ctx)
	if err != nil {
		return fmt.Errorf("compare the reviewed plan with the later rollbacks: %w; plan and promote again", err)
	}
	for _, rollback := range rollbacks {
		returns, err := in.returnsOf(ctx, []holds.Rollback{rollback}, candidate)
		if err != nil {
			return err
		}
		var units []string
		for _, back := range returns {
			if !view.Origins().Hold(back.Unit).RolledBack {
				units = append(units, back.Unit)
			}
		}
		if len(units) > 0 {
			return fmt.Errorf("the reviewed plan is outdated: since it was made, %s has rolled back %s (%s); plan and promote again",
				view.Environment, wording.Some(units, 5), rollback.Reason)
		}
	}
	return nil
}

// comparedStates returns the three states of the target that checkHistory compares: at the time of the plan, now, and after
// the promotion.
func (k planCheck) comparedStates(ctx context.Context) (w sourceenv.PlannedPromotion, err error) {
	p, view := k.promotion, k.view
	base, err := k.base(ctx)
	if err != nil {
		return w, err
	}
	after, err := p.op.Environments.Store.Committer.Draft(ctx, view.Desired, k.candidate.Edits())
	if err != nil {
		return w, err
	}
	w.Tracer = p.op.Sources.NewTracer()
	w.Files = p.op.newComparer(p.envs)
	if w.Planned, err = w.Tracer.At(view.Environment, base); err != nil {
		return w, err
	}
	if w.Now, err = w.Tracer.At(view.Environment, view.Desired); err != nil {
		return w, err
	}
	w.After, err = w.Tracer.At(view.Environment, after)
	return w, err
}

// base returns the desired commit of the target that the plan was made for.
func (k planCheck) base(ctx context.Context) (*gitstate.Snapshot, error) {
	if k.plan.Promotion.Base == "" {
		return gitstate.EmptySnapshot(), nil
	}
	return k.promotion.op.Environments.Store.SourceSnapshot(ctx, k.plan.Promotion.Base)
}
