package action

import (
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// rollbackRevision is the output of route, and the input of deliver.
const rollbackRevision = "rollback-revision"

// previewStage previews the form's operation for each member, and starts the jobs of those that have work. A member whose rollback
// cannot be previewed stops no other. Its job starts without a commit and refuses, so that the run does not look complete.
func (r routing) previewStage(ctx context.Context, selected selectedStage) int {
	f := r.step.own
	if _, err := r.parsePresets(deploymentPresets(f, selected.members[0])); err != nil { // a wrong input is reported once
		return r.fail(err)
	}
	run := r.newStageRun()
	run.Problems = r.unknownHolds(ctx, selected.members...)
	effects, commits := memberValues{}, memberValues{}
	var failed []string
	var rollbacks stageRollback
	for _, name := range selected.members {
		member := r.forMember(name)
		shown, code := member.previewForm(ctx, member.newRouter())
		rollback := member.step.previous.Rollback
		if rollback != nil {
			rollbacks = append(rollbacks, memberRollback{name, *rollback})
		}
		if shown.idle {
			run.Idle = append(run.Idle, name)
			if rollback != nil && r.step.event.Attempt > 1 { // its notice says why
				run.Problems = report.MergeProblems(run.Problems, member.step.previous.Run.Problems)
			}
			continue
		}
		run.Pending = append(run.Pending, name)
		run.Topics = append(run.Topics, member.step.page()...)
		effects[name] = member.binding(shown)
		if code != exitOK {
			failed = append(failed, name)
			continue
		}
		r.step.all.Problems = report.MergeProblems(r.step.all.Problems, member.step.all.Problems)
		if rollback != nil {
			commits[name] = rollback.Target
		}
	}
	switch uneven := rollbacks.uneven(); {
	case ctx.Err() != nil:
		return r.fail(ctx.Err())
	case f.Get(form.Revision) == release.Previous && len(uneven) > 0 && len(run.Pending) > 0:
		return r.refuseStage(r.newStageRun(), selected, explainUnevenRollback(f, rollbacks, uneven))
	case len(run.Pending) == 0:
		r.showStage(run, selected)
		return r.idle(ctx, "no environment of the stage has work")
	case len(failed) == len(run.Pending):
		return r.refuseStage(run, selected, report.Explain("nothing was changed, because the preview failed in %s", report.Names(failed)))
	case len(effects.String()) > maxPreviewed:
		return r.refuseStage(run, selected, explainLargePreview().Advising("run it for one environment at a time"))
	case len(failed) > 0:
		warning := report.Explain("the preview failed in %s, so the run will change only the other environments", report.Names(failed))
		run.Problems = append(run.Problems, warning.Problem(report.Warning))
	}
	r.raise(run.Problems...)
	if len(commits) > 0 && f.Get(form.Revision) == release.Previous {
		run.Problems = append(run.Problems, explainPartialRollback(f, commits, selected.members...).Problem(report.Notice))
	}
	r.showStage(run, selected)
	outputs := []stepfile.Output{{Name: previewedEffects, Value: effects.String()}, {Name: rollbackRevision, Value: commits.String()}}
	if err := r.step.setOutputs(outputs...); err != nil {
		return r.fail(err)
	}
	return r.start(selected.index, run.Pending)
}

// reportStageStatus shows the members side by side.
func (r routing) reportStageStatus(ctx context.Context, selected selectedStage) (code int) {
	var columns report.Overview
	for _, name := range selected.members {
		member := r.forMember(name)
		code = max(code, member.runDry(ctx))
		r.step.all.Problems = report.MergeProblems(r.step.all.Problems, member.step.all.Problems)
		r.step.tally.add(report.Run{Result: member.step.tally.result})
		if status := member.step.previous.Run.Status; status != nil {
			columns = append(columns, *status)
		} else {
			r.step.topics = append(r.step.topics, member.step.page()...)
		}
	}
	options := r.step.optionsFor(selected.members[0])
	if len(columns) > 0 {
		r.step.leading = append(r.step.leading, markdown.Overview(columns, time.Now(), options))
	}
	if differences := columns.Differences(r.step.own.Environment()); len(differences) > 0 {
		r.step.leading = append(r.step.leading, markdown.StageDifferences(differences, options))
	}
	if code != exitOK {
		return max(code, r.step.failResult())
	}
	return r.step.end(r.step.tally.result, nil)
}

func (r routing) newStageRun() markdown.StageRun {
	return markdown.StageRun{Operation: report.Operation(r.step.operation()), Name: r.step.own.Environment()}
}

// showStage makes a StageRun the page of the step.
func (r routing) showStage(run markdown.StageRun, selected selectedStage) {
	r.step.topics = append(r.step.topics, markdown.Stage(run, r.step.optionsFor(selected.members[0])))
}

// refuseStage fails the step, and shows the cause above the topics of a StageRun.
func (r routing) refuseStage(run markdown.StageRun, selected selectedStage, cause *report.Explanation) int {
	problem := cause.Problem(report.Error)
	r.raise(problem)
	run.Problems = append(run.Problems, problem)
	r.showStage(run, selected)
	return max(exitFailed, r.step.failResult())
}
