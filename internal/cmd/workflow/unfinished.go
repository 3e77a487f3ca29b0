package workflow

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A trackingRouter is the router of a run through all stages. It collects the promotions that a push or the schedule leaves alone, and the
// problems of the predicted converges.
type trackingRouter struct {
	stage.Router
	unfinished []stage.UnfinishedPromotion
	problems   []report.Problem
}

// followStages runs a job of a run through all stages, and then reports the unfinished promotions. The last job of a scheduled run fails
// for them and for outdated templates, so that nobody forgets one. An earlier job must pass, or no later stage would start.
func (s starter) followStages(ctx context.Context, do func(context.Context, *trackingRouter) (Decision, error)) Decision {
	router := &trackingRouter{Router: s.ops.router}
	router.Unattended, router.Found = s.form.IsZero(), router.keep
	router.Warned = func(problems []report.Problem) { router.problems = append(router.problems, problems...) }
	d := s.reporter.addError(do(ctx, router))
	isLastScheduledJob := s.job.Trigger.Scheduled && d.Next.Stage == 0
	for _, promotion := range router.unfinished {
		problem := promotion.Explain().Problem(report.Warning)
		if isLastScheduledJob && !promotion.Active {
			problem.Severity = report.Error
			d = d.merge(Decision{Exit: params.ExitFailed, Result: report.RunFailed, KeepsLists: d.hasRun()})
		}
		d = d.merge(s.reporter.annotate(problem))
		d = d.withTopics(markdown.UnfinishedPromotion(promotion.Environment, problem, s.reporter.pageOptions(promotion.Environment)))
	}
	if !isLastScheduledJob || s.job.peerMayStartNextStage() {
		return d
	}
	for _, problem := range report.OutdatedTemplates(slices.Concat(d.Problems, router.problems)) {
		d = d.merge(Decision{Exit: params.ExitFailed, Result: report.RunFailed, KeepsLists: d.hasRun()}, s.reporter.annotate(problem)).
			withTopics(markdown.OutdatedTemplate(problem, s.job.Page))
	}
	return d
}

// peerMayStartNextStage reports whether a later stage follows, and the job's own stage has other environments.
func (j Job) peerMayStartNextStage() bool {
	index := j.stageIndex()
	return index >= 0 && index < len(j.Stages)-1 && len(j.Stages[index]) > 1
}

// keep notes a promotion once. A job checks an environment several times.
func (r *trackingRouter) keep(found stage.UnfinishedPromotion) {
	isSame := func(known stage.UnfinishedPromotion) bool {
		return known.Environment == found.Environment && slices.Equal(known.Units, found.Units)
	}
	if !slices.ContainsFunc(r.unfinished, isSame) {
		r.unfinished = append(r.unfinished, found)
	}
}
