package workflow

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A stagePreview joins the previews of a stage's members.
type stagePreview struct {
	page markdown.StageRun
	// problems are the annotations of the members that could be previewed, and failed names the others.
	problems         []report.Problem
	failed           []string
	effects, commits memberValues
	rollbacks        stageRollback
}

// previewStage previews the form's operation for each member, and starts the jobs of those that have work. A member whose rollback
// cannot be previewed stops no other. Its job starts without a commit and refuses, so that the run does not look complete.
func (p part) previewStage(ctx context.Context, selected selectedStage) (Decision, error) {
	if err := p.runner.Check(deploymentPresets(p.form, selected.members[0])); err != nil { // a wrong input is reported once
		return Decision{}, err
	}
	all := p.previewMembers(ctx, selected.members)
	d, run := Decision{Problems: all.problems}, all.page
	bound := Bindings{Effects: all.effects.String(), Revision: all.commits.String()}
	switch uneven := all.rollbacks.uneven(); {
	case ctx.Err() != nil:
		return d, ctx.Err()
	case len(run.Pending) == 0:
		return d.then(p.showStage(run, selected), p.idle("no environment of the stage has work")), nil
	case p.form.Get(dispatch.Revision) == releaselookup.Previous && len(uneven) > 0:
		return d.then(p.refuseStage(p.newStageRun(), selected, explainUnevenRollback(p.form, all.rollbacks, uneven))), nil
	case len(all.failed) == len(run.Pending):
		cause := report.Explain("nothing was changed, because the preview failed in %s", report.Names(all.failed))
		return d.then(p.refuseStage(run, selected, cause)), nil
	case len(bound.Effects) > maxPreviewed:
		return d.then(p.refuseStage(run, selected, explainLargePreview().Advising("run it for one environment at a time"))), nil
	case len(all.failed) > 0:
		warning := report.Explain("the preview failed in %s, so the run will change only the other environments", report.Names(all.failed))
		run.Problems = append(run.Problems, warning.Problem(report.Warning))
	}
	d = d.then(p.raise(run.Problems...))
	return p.start(d.then(p.showStage(run, selected), Decision{Bindings: bound}), selected.index, run.Pending)
}

func (p part) previewMembers(ctx context.Context, members []string) stagePreview {
	all := stagePreview{page: p.newStageRun(), effects: memberValues{}, commits: memberValues{}}
	all.page.Problems = p.unknownHolds(ctx, members...)
	for _, name := range members {
		member := p.member(name)
		d, shown, err := member.showPreview(ctx)
		d = member.conclude(d, err)
		rollback := shown.dry.Last.Rollback
		if rollback != nil {
			all.rollbacks = append(all.rollbacks, memberRollback{name, *rollback})
		}
		if d.passes() && shown.idle() {
			all.page.Idle = append(all.page.Idle, name)
			continue
		}
		all.page.Pending = append(all.page.Pending, name)
		all.page.Topics = append(all.page.Topics, d.Topics...)
		if !d.passes() {
			all.failed = append(all.failed, name)
			all.effects[name] = operation.NewPreviewed(nil).String() // its job may do nothing
			continue
		}
		all.effects[name] = shown.binding()
		all.problems = report.MergeProblems(all.problems, d.Problems)
		if rollback != nil {
			all.commits[name] = rollback.Target
		}
	}
	return all
}
