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
func (j routeJob) previewStage(ctx context.Context, selected selectedStage) (Decision, error) {
	if err := j.ops.runner.Check(deploymentPresets(j.form, selected.members[0])); err != nil { // a wrong input is reported once
		return Decision{}, err
	}
	all := j.previewMembers(ctx, selected.members)
	d, run := Decision{Problems: all.problems}, all.page
	bound := Bindings{Effects: all.effects.String(), Revision: all.commits.String()}
	switch uneven := all.rollbacks.uneven(); {
	case ctx.Err() != nil:
		return d, ctx.Err()
	case len(run.Pending) == 0:
		return d.merge(j.reporter.showStage(run, selected), j.reporter.nothingToDo("no environment of the stage has work")), nil
	case j.form.Get(dispatch.Revision) == releaselookup.Previous && len(uneven) > 0:
		cause := explainUnevenRollback(j.form, all.rollbacks, uneven)
		return d.merge(j.reporter.refuseStage(j.reporter.newStageRun(), selected, cause)), nil
	case len(all.failed) == len(run.Pending):
		cause := report.Explain("nothing was changed, because the preview failed in %s", report.Names(all.failed))
		return d.merge(j.reporter.refuseStage(run, selected, cause)), nil
	case len(bound.Effects) > maxPreviewed:
		cause := explainLargePreview().Advising("run it for one environment at a time")
		return d.merge(j.reporter.refuseStage(run, selected, cause)), nil
	case len(all.failed) > 0:
		warning := report.Explain("the preview failed in %s, so the run will change only the other environments", report.Names(all.failed))
		run.Problems = append(run.Problems, warning.Problem(report.Warning))
	}
	d = d.merge(j.reporter.annotate(run.Problems...))
	return j.starter.start(d.merge(j.reporter.showStage(run, selected), Decision{Bindings: bound}), selected.index, run.Pending)
}

func (j routeJob) previewMembers(ctx context.Context, members []string) stagePreview {
	all := stagePreview{page: j.reporter.newStageRun(), effects: memberValues{}, commits: memberValues{}}
	all.page.Problems = j.ops.unknownHolds(ctx, members...)
	for _, name := range members {
		member := j.forMember(name)
		d, shown, err := member.showPreview(ctx)
		d = member.reporter.addError(d, err)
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
