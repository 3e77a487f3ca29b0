package promote

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// checkReviewed refuses a reviewed plan that became outdated while it waited for its approval. That is so if either environment has
// since rolled back the planned release, or if the target has since received a commit, such as a hotfix, that the promotion
// would drop.
func (t *target) checkReviewed(ctx context.Context, a *apply.Applier, view *environment.View, c *desired.Candidate) error {
	if t.reviewed == nil {
		return nil
	}
	planned := t.reviewed.Promotion
	w, err := t.comparedStates(ctx, a, view, c)
	if err != nil {
		return fmt.Errorf("compare the reviewed plan with the present state: %w", err)
	}
	withdrawn, err := w.Withdrawn(ctx, t.source, cmp.Or(planned.SourceHead, planned.DesiredRevision))
	if err != nil {
		return err
	}
	if withdrawn != "" {
		return fmt.Errorf("the reviewed plan is outdated: since it was made, %s; plan and promote again", withdrawn)
	}
	if planned.Base == view.Desired.Revision() {
		return nil
	}
	if err := t.checkLaterRollbacks(ctx, a, view); err != nil {
		return err
	}
	var drops []string
	for _, name := range view.State.Names() {
		lost, err := w.Drops(ctx, name, t.documentsOf(a.Documents(), name))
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
		"merge them into the branch that %s runs, then plan and promote again", t.scope.Environment, strings.Join(drops, "; "), t.from.Name)
}

// checkLaterRollbacks refuses a reviewed plan that would undo an independent service's rollback, which its reviewer could not know of.
// While the hold of that rollback lasts, the service is left out instead.
func (t *target) checkLaterRollbacks(ctx context.Context, a *apply.Applier, view *environment.View) error {
	if !view.Independent() {
		return nil
	}
	rollbacks, err := holds.RollbacksSince(ctx, t.op.Environments.Store, view.Desired, t.reviewed.Promotion.Base)
	if err != nil || len(rollbacks) == 0 {
		return err
	}
	in, err := t.newIncoming(ctx, a, view)
	if err != nil {
		return err
	}
	candidate, err := in.trial.Again().WithLastValues(ctx, view)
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

// comparedStates returns the three states of the target that checkReviewed compares: at the time of the plan, now, and after
// the promotion.
func (t *target) comparedStates(ctx context.Context, a *apply.Applier, view *environment.View,
	c *desired.Candidate) (w promotionsource.PlannedPromotion, err error) {
	base := gitstate.EmptySnapshot()
	if revision := t.reviewed.Promotion.Base; revision != "" {
		if base, err = t.op.Environments.Store.SourceSnapshot(ctx, revision); err != nil {
			return w, err
		}
	}
	after, err := t.commit(ctx, view, c)
	if err != nil {
		return w, err
	}
	w.Tracer = t.op.Sources.NewTracer()
	if w.Files, err = t.newComparer().WithoutDocuments(t.scope.Project, a.Documents().Source); err != nil {
		return w, err
	}
	if w.Planned, err = w.Tracer.At(view.Environment, base); err != nil {
		return w, err
	}
	if w.Now, err = w.Tracer.At(view.Environment, view.Desired); err != nil {
		return w, err
	}
	w.After, err = w.Tracer.At(view.Environment, after)
	return w, err
}

// documentsOf returns the files that declare a Unit, sorted: its own or those of its Stack and template, and the Environment's.
func (t *target) documentsOf(in *builder.Documents, unit string) []string {
	return apply.DeclaringFiles(in, t.scope.Configuration, unit)
}
