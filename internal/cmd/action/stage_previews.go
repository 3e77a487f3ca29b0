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
func (s *step) previewStage(ctx context.Context, ops Operations, selected selectedStage) int {
	f := s.own
	if _, err := s.parsePresets(deploymentPresets(f, selected.members[0])); err != nil { // a wrong input is reported once
		return s.end(report.RunFailed, err)
	}
	run := s.newStageRun()
	effects, commits := memberValues{}, memberValues{}
	var failed []string
	var rollbacks stageRollback
	for _, name := range selected.members {
		member := s.memberStep(name)
		shown, code := member.previewForm(ctx, ops, member.newRouter(ops))
		rollback := member.previous.Rollback
		if rollback != nil {
			rollbacks = append(rollbacks, memberRollback{name, *rollback})
		}
		if shown.idle {
			run.Idle = append(run.Idle, name)
			if rollback != nil && s.event.Attempt > 1 { // its notice says why
				run.Problems = report.MergeProblems(run.Problems, member.previous.Run.Problems)
			}
			continue
		}
		run.Pending = append(run.Pending, name)
		run.Topics = append(run.Topics, member.page()...)
		effects[name] = member.binding(shown)
		if code != exitOK {
			failed = append(failed, name)
			continue
		}
		s.all.Problems = report.MergeProblems(s.all.Problems, member.all.Problems)
		if rollback != nil {
			commits[name] = rollback.Target
		}
	}
	switch uneven := rollbacks.uneven(); {
	case ctx.Err() != nil:
		return s.end(report.RunFailed, ctx.Err())
	case f.Get(form.Revision) == release.Previous && len(uneven) > 0 && len(run.Pending) > 0:
		return s.refuseStage(s.newStageRun(), selected, explainUnevenRollback(f, rollbacks, uneven))
	case len(run.Pending) == 0:
		s.showStage(run, selected)
		return s.runJob(ctx, ops, Job{Idle: "no environment of the stage has work"}, nil)
	case len(failed) == len(run.Pending):
		return s.refuseStage(run, selected, report.Explain("nothing was changed, because the preview failed in %s", report.Names(failed)))
	case len(effects.String()) > maxPreviewed:
		return s.refuseStage(run, selected, explainLargePreview().Advising("run it for one environment at a time"))
	case len(failed) > 0:
		warning := report.Explain("the preview failed in %s, so the run will change only the other environments", report.Names(failed))
		run.Problems = append(run.Problems, warning.Problem(report.Warning))
	}
	s.raise(report.Serial(newSink(s.log)), run.Problems...)
	if len(commits) > 0 && f.Get(form.Revision) == release.Previous {
		run.Problems = append(run.Problems, explainPartialRollback(f, commits, selected.members...).Problem(report.Notice))
	}
	s.showStage(run, selected)
	outputs := []stepfile.Output{{Name: previewedEffects, Value: effects.String()}, {Name: rollbackRevision, Value: commits.String()}}
	if err := s.files().Outputs(outputs); err != nil {
		return s.end(report.RunFailed, err)
	}
	return s.start(selected.index, run.Pending)
}

// deliverPreviewed runs the form's operation in one member, bound to that member's part of the outputs of route.
func (s *step) deliverPreviewed(ctx context.Context, ops Operations, name string) int {
	f := s.own
	effects, commits := parseMemberValues(s.gh.GetInput(previewedEffects)), parseMemberValues(s.gh.GetInput(rollbackRevision))
	_, hasWork := effects[name]
	rollsBack, holds := f.Operation() == form.Rollback, f.Operation() == form.Hold
	s.own = f.In(name)
	switch {
	case holds: // it is never refused
	case len(effects) == 0, rollsBack && commits[name] == "":
		return s.end(report.RunFailed, report.Explain("this job changed nothing, because the first job passed on no preview for `%s`", name).
			Advising("to preview it alone, %s", instruction(s.own)).Err())
	case !hasWork:
		return s.runJob(ctx, ops, Job{Idle: "the preview showed no work for " + name}, nil)
	}
	s.gh = s.withVariables(map[string]string{"INPUT_PREVIEWED-EFFECTS": effects[name], "INPUT_ROLLBACK-REVISION": commits[name]})
	code := s.deliver(ctx, ops)
	if began := s.result != nil; f.Get(form.Revision) == release.Previous && began && code != exitOK {
		problem := explainPartialRollback(f, commits, name).Problem(report.Notice)
		s.topics = append(s.topics, markdown.UnfinishedRollback(name, problem, s.optionsFor(name)))
	}
	return code
}

// reportStageStatus shows the members side by side.
func (s *step) reportStageStatus(ctx context.Context, ops Operations, selected selectedStage) (code int) {
	var columns report.Overview
	for _, name := range selected.members {
		member := s.memberStep(name)
		code = max(code, member.runDry(ctx, ops))
		s.all.Problems = report.MergeProblems(s.all.Problems, member.all.Problems)
		s.tally.add(report.Run{Result: member.tally.result})
		if status := member.previous.Run.Status; status != nil {
			columns = append(columns, *status)
		} else {
			s.topics = append(s.topics, member.page()...)
		}
	}
	if len(columns) > 0 {
		s.leading = append(s.leading, markdown.Overview(columns, time.Now(), s.optionsFor(selected.members[0])))
	}
	if code != exitOK {
		return max(code, s.failResult())
	}
	return s.end(s.tally.result, nil)
}

func (s *step) newStageRun() markdown.StageRun {
	return markdown.StageRun{Operation: report.Operation(s.operation()), Name: s.own.Environment()}
}

// showStage makes a StageRun the page of the step.
func (s *step) showStage(run markdown.StageRun, selected selectedStage) {
	s.topics = append(s.topics, markdown.Stage(run, s.optionsFor(selected.members[0])))
}

// refuseStage fails the step, and shows the cause above the topics of a StageRun.
func (s *step) refuseStage(run markdown.StageRun, selected selectedStage, cause *report.Explanation) int {
	problem := cause.Problem(report.Error)
	s.raise(report.Serial(newSink(s.log)), problem)
	run.Problems = append(run.Problems, problem)
	s.showStage(run, selected)
	return max(exitFailed, s.failResult())
}
