package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// isIdle reports whether publishing and deploying a candidate would only record newer commits, which no later run needs. after is the
// target with the candidate, and deployed is the selection of the converge.
func (pl planner) isIdle(ctx context.Context, after *environment.View, c *desired.Candidate, deployed workset.Selection) (bool, error) {
	a, view := pl.promotion.applier, pl.view
	liftsHolds := len(view.Holds.ChangedBy(a.HoldLift(view))) > 0
	if liftsHolds || len(c.ChangedUnits()) > 0 {
		return false, nil
	}
	units := slices.DeleteFunc(workset.Set{Selection: deployed, State: after.State, Documents: &builder.Documents{}}.Covered(), a.LeavesOut)
	for _, name := range units {
		if after.State.Blocks[name] != "" || view.State.Blocks[name] != "" {
			return false, nil
		}
		status, err := after.State.Status(name)
		if err != nil || !history.CleanOrPublished.Accepts(status) {
			return false, err
		}
	}
	return pl.recordsSuffice(ctx, after, units)
}

// adviseOfDrift returns the notice for a promotion that deploys nothing, if it is one. Its user may have meant to undo a manual change.
func (p *promotion) adviseOfDrift(view *environment.View, c *desired.Candidate) []report.Problem {
	hasWork := func(name string) bool {
		status, err := view.State.Status(name)
		return err != nil || !history.CleanOrPublished.Accepts(status)
	}
	units := slices.Concat(view.State.Names(), view.State.Blocks.Units())
	if len(units) == 0 || len(c.ChangedUnits())+len(c.Blocks)+len(p.applier.LeftOut()) > 0 || slices.ContainsFunc(units, hasWork) {
		return nil
	}
	reapply := remedy.Remedy{Operation: remedy.Reapply, Environment: view.Environment}
	e := report.Explain("this promotion has no changes for `%s`, and does not repair drift", view.Environment).
		Advising("to undo a manual change of a Unit, use the operation `reapply`").Hinting("its command is: %s", reapply.Command())
	return []report.Problem{p.op.Report.Problem(report.Notice, e.Note("NOTE"))}
}

// recordsSuffice reports whether the present records of some Units are as good as the new ones. They are not if they name another source,
// a state that has lapsed, or a hotfix that this promotion replaces.
func (pl planner) recordsSuffice(ctx context.Context, after *environment.View, units []string) (bool, error) {
	op, view := pl.promotion.op, pl.view
	recorded, _ := view.Promotions().Last() // nil if it is unreadable
	if recorded == nil || view.Promotions().Proven() != after.Promotions().Proven() {
		return false, nil
	}
	tracer := op.Sources.NewTracer()
	for _, name := range units {
		has, err := view.Origins().Of(name)
		if err != nil {
			return false, err
		}
		gets, err := after.Origins().Of(name)
		if err != nil || has.Unproven != gets.Unproven || has.Promotion.Environment != gets.Promotion.Environment {
			return false, err
		}
		if has.Promotion == gets.Promotion {
			continue
		}
		if source, err := tracer.SourceOf(ctx, has.Promotion); source == nil {
			return false, err
		}
		if follows, err := op.Environments.Store.History.IsAncestor(ctx, has.Document, gets.Document); !follows {
			return false, gitstate.UnlessLost(ctx, err)
		}
	}
	return true, nil
}
