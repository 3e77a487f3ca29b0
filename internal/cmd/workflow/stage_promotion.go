package workflow

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The promotion of a stage has four steps. route lists the promoted members. The job plan-promotion plans each, and uploads its record
// and its memberPlan. The job start-promotion reads all memberPlans, and starts the stage. Each job of the stage deploys its own record.

// startPlans lists the members for the matrix of the job plan-promotion. It starts no stage.
func (j routeJob) startPlans(ctx context.Context, selected selectedStage) (Decision, error) {
	promoted, err := j.ops.promotedMembers(ctx, selected)
	if err != nil {
		return Decision{}, err
	}
	j.reporter.note("next: the plans for " + strings.Join(promoted, ", "))
	return Decision{Result: report.RunUnchanged, Next: Next{Environments: promoted}}, nil
}

// startPromotion implements the job start-promotion. It shows the plans of all members on one page. For the operation promote it then
// starts the jobs of those with work, unless a plan has failed or lacks an approval code.
func (j routeJob) startPromotion(ctx context.Context, selected selectedStage) (Decision, error) {
	promoted, err := j.ops.promotedMembers(ctx, selected)
	if err != nil {
		return Decision{}, err
	}
	run := j.reporter.newStageRun()
	var plans []memberPlan
	var failed, held []string
	for _, name := range selected.members {
		plan, err := findMemberPlan(j.job.Directory, name)
		if err == nil {
			plans = append(plans, plan)
		}
		switch {
		case !slices.Contains(promoted, name):
			run.Unpromoted = append(run.Unpromoted, name)
		case errors.Is(err, fs.ErrNotExist):
			failed = append(failed, name)
		case err != nil:
			return Decision{}, err
		case plan.Held:
			held = append(held, name)
		case plan.Idle:
			run.Idle = append(run.Idle, name)
		default:
			run.Pending = append(run.Pending, name)
		}
	}
	v := judge(j.form, plans)
	run.Topics = j.reporter.planTopics(v.plans)
	onHold := report.Explain("nothing is promoted to %s, because the changes are on hold", report.Names(held)).
		Advising("the page of each such plan says how to release them")
	switch {
	case len(failed) > 0:
		cause := report.Explain("nothing was promoted, because the plan failed for %s", report.Names(failed)).
			Advising("fix the error that each failed job shows, and run the failed jobs again")
		return j.reporter.refuseStage(run, selected, cause), nil
	case len(held) > 0 && v.ruling == nothingToPromote:
		return j.reporter.refuseStage(run, selected, onHold), nil
	case len(held) > 0:
		run.Problems = append(run.Problems, onHold.Problem(report.Warning))
	case v.ruling == nothingToPromote:
		return j.reporter.showStage(run, selected).merge(j.reporter.nothingToDo("the promotion changes no environment of the stage")), nil
	}
	return j.startPlanned(run, selected, v)
}

// startPlanned shows a StageRun whose plans have work, and starts their jobs if the verdict releases them.
func (j routeJob) startPlanned(run markdown.StageRun, selected selectedStage, v verdict) (Decision, error) {
	run.Problems = slices.Concat(run.Problems, v.unmatched)
	d := j.reporter.annotate(run.Problems...)
	options := j.reporter.pageOptions(selected.members[0])
	cause, severity := v.objection()
	if cause != nil {
		offer := withCommands(cause, j.form, v.plans)
		d = d.merge(j.reporter.annotate(offer.Problem(severity)))
		if options.Workflow.Generated {
			offer = withReleases(cause, j.form, v.plans, v.id)
		}
		run.Problems = append(run.Problems, offer.Problem(severity))
	}
	d = d.merge(j.reporter.showStage(run, selected))
	switch {
	case v.ruling == released:
		return j.starter.start(d, selected.index, run.Pending)
	case v.ruling != onlyPlanned:
		return d.merge(failure()), nil
	case cause == nil && options.Workflow.Generated:
		d = d.withTopics(markdown.Release(withReleases(explainRelease(), j.form, v.plans, v.id), options))
	}
	return d.merge(Decision{Result: report.RunPlanned}), nil
}

// objection says why the plans of a stage cannot be deployed as they are, or returns nil.
func (v verdict) objection() (*report.Explanation, report.Severity) {
	needsCodes := report.Explain("the promotion needs an approval in %s", report.Names(v.unapproved))
	switch {
	case v.ruling == otherPlan:
		return explainOtherPlan(), report.Error
	case v.ruling == lacksApproval:
		return needsCodes, report.Error
	case len(v.unapproved) > 0:
		return needsCodes, report.Warning
	}
	return nil, ""
}

// planTopics returns the changes that the form's approval codes allow, and then the effects of the plans, with equal ones listed once.
func (r reporter) planTopics(plans []memberPlan) (topics []markdown.Topic) {
	var members []markdown.MemberEffects
	for _, plan := range plans {
		if given := plan.given(r.form); len(given) > 0 {
			topics = append(topics, markdown.Approvals(plan.Environment, given, r.links))
		}
		members = append(members, markdown.MemberEffects{Environment: plan.Environment, PlannedEffects: plan.Effects})
	}
	return append(topics, markdown.EqualEffects(members)...)
}
