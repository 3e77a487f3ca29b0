package workflow

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A starter finds the environments that have work, and names their jobs in a Decision, so that the workflow starts them next.
type starter struct {
	job      Job
	form     dispatch.Run
	ops      operations
	reporter reporter
}

// startNextStage starts the first stage with work, from the index first on. That is 0 in the job route.
//
// If only held work is found, route fails, so that the run does not look like a deployment. It only warns after a push that has no part in
// that work. So does a stage's job: it has deployed its own environment, whose tests must run.
func (s starter) startNextStage(ctx context.Context, router *trackingRouter, first int) (Decision, error) {
	next, err := router.Next(ctx, first)
	switch {
	case err != nil:
		return Decision{}, err
	case len(next.Pending) > 0:
		var names []string
		var plans []markdown.StagePlan
		for _, work := range next.Pending {
			names = append(names, work.Environment)
			plans = append(plans, stagePlan(work))
		}
		if err := s.checkServed(next.Index, names); err != nil && first > 0 { // this job has deployed its own environment
			return s.reporter.annotate(report.Problem{Severity: report.Warning, Message: err.Error()}), nil
		}
		return s.start(s.reporter.announce(plans...), next.Index, names)
	case next.Declined != nil:
		before := s.job.Trigger.Before
		fails := first == 0 && (before == "" || router.StopsPush(ctx, next, before))
		d := s.reportDeclined(ctx, router.Router, *next.Declined, fails)
		if first == 0 && d.passes() {
			d.Result = report.RunHeld
		}
		return d, nil
	case first == 0 && len(router.unfinished) > 0:
		return Decision{Result: report.RunUnchanged}, nil
	case first == 0:
		page := pageOf(markdown.NothingToDeploy(next.AwaitPromotion))
		return page.merge(s.reporter.nothingToDo("no stage has work that this run would deploy")), nil
	}
	return Decision{}, nil
}

// reportDeclined says why an environment is not deployed. A hold is only a warning, unless fails is set.
func (s starter) reportDeclined(ctx context.Context, router stage.Router, work stage.Work, fails bool) Decision {
	consequence := ""
	if work.State.Stops() && router.LaterStageWaits(ctx, router.Stages.Index(work.Environment)) {
		consequence = ", so no later stage starts"
	}
	severity := report.Warning
	if fails || work.State == stage.Refused {
		severity = report.Error
	}
	var problems []report.Problem
	for _, why := range explainDeclined(work, consequence) {
		problems = append(problems, why.Problem(severity))
	}
	d := s.reporter.annotate(problems...)
	d = d.withTopics(markdown.Declined(work.Environment, s.reporter.pageOptions(work.Environment), problems...))
	if severity == report.Warning {
		return d
	}
	return d.merge(failure())
}

// explainDeclined words the reasons why an environment is not deployed. consequence continues that statement. The services that a converge
// can deploy by name come first, because a lift would also bring back what another team has rolled back.
func explainDeclined(work stage.Work, consequence string) []*report.Explanation {
	effect := report.Explain("`%s` cannot be deployed%s", work.Environment, consequence)
	if cause := report.ExplanationOf(work.Reason); cause != nil {
		return []*report.Explanation{cause.Advising("until then, %s", effect.Fact)}
	}
	if work.State == stage.Refused || len(work.Run.LeftOut) == 0 {
		return []*report.Explanation{effect.Quoting(work.Reason.Error())}
	}
	var byName, others []*report.Explanation
	for _, service := range work.Run.LeftOut {
		why := service.Problem().Explanation
		if slices.ContainsFunc(why.Remedies, func(r remedy.Remedy) bool { return r.Operation == remedy.Converge }) {
			byName = append(byName, why)
		} else {
			others = append(others, why)
		}
	}
	all := slices.Concat(byName, others)
	all[len(all)-1] = all[len(all)-1].Advising("until then, %s", effect.Fact)
	return all
}

// stagePlan returns the page about a job's work.
func stagePlan(work stage.Work) markdown.StagePlan {
	if len(work.Objections) == 0 {
		return markdown.StagePlan{Run: work.Run, Effects: work.Effects}
	}
	warning := report.Explain("a change of this commit was withdrawn").Quoting(stage.Describe(work.Objections)).Problem(report.Warning)
	return markdown.StagePlan{Run: report.Run{Environment: work.Environment, Result: report.RunStale, Problems: []report.Problem{warning}}}
}

// startSelected completes a decision with the start of the form's environment. planned are the approvals that this job's plan needs.
func (s starter) startSelected(ctx context.Context, d Decision, planned []report.ApprovalCode) (Decision, error) {
	name := s.form.Environment()
	index := s.job.Stages.Index(name)
	if index < 0 {
		return d, errNoStage(name)
	}
	return s.start(s.announceApprovals(ctx, name, planned).merge(d), index, []string{name})
}

// start completes a decision with the start of some environments of the stage with an index.
func (s starter) start(d Decision, index int, environments []string) (Decision, error) {
	if err := s.checkServed(index, environments); err != nil {
		return d, err
	}
	s.reporter.note("next: " + strings.Join(environments, ", "))
	return d.merge(Decision{Next: Next{Stage: index + 1, Environments: environments}}), nil
}

// checkServed returns an error if the workflow's file has no job for some environments of the stage with an index.
func (s starter) checkServed(index int, environments []string) error {
	unserved := s.job.Definition.Unserved(s.job.Stages, index, environments)
	if len(unserved) == 0 {
		return nil
	}
	return report.Explain("this workflow has no job for %s in stage %d of `%s`", report.Names(unserved), index+1, dispatch.StagesVariable).
		Advising("merge the result of `gitopsctr create workflow --force`").Err()
}

// announceApprovals shows the approvers of an environment's job what the approval codes of the form allow, whatever its operation is.
// planned are the approvals of this run's plan, which is newer than any record.
func (s starter) announceApprovals(ctx context.Context, name string, planned []report.ApprovalCode) Decision {
	codes := s.form.Codes()
	if len(codes) == 0 {
		return Decision{}
	}
	var approvals []report.ApprovalCode
	err := ask(ctx, s.ops.runner, name, func(e *engine.Engine) (err error) {
		approvals, err = e.Stages.ExplainCodes(ctx, environment.Target{Environment: name}, codes)
		return err
	})
	if err != nil {
		approvals = stage.UnrecordedCodes(codes)
	}
	for _, newer := range planned {
		if i := slices.IndexFunc(approvals, func(a report.ApprovalCode) bool { return a.Code == newer.Code }); i >= 0 {
			approvals[i] = newer
		}
	}
	d := warningOf(err, "the summary does not say what the approval codes approve")
	return d.withTopics(markdown.Approvals(name, approvals, s.job.Page))
}
