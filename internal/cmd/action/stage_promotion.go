package action

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The promotion of a stage has four steps. route lists the promoted members. The job plan-promotion plans each, and uploads its record
// and its memberPlan. The job start-promotion reads all memberPlans, and starts the stage. Each job of the stage deploys its own record.

// promotedMembers returns the members that a promotion of the stage covers, or an error if it cannot be promoted.
func (j *workflowJob) promotedMembers(ctx context.Context, selected selectedStage) (promoted []string, _ error) {
	from, _, _ := strings.Cut(j.step.own.Get(form.From), "@")
	err := j.ask(ctx, selected.members[0], func(e *engine.Engine) (err error) {
		promoted, err = e.Stages.Promoted(selected.members, from)
		return err
	})
	if err == nil && len(promoted) == 0 {
		return nil, &InputError{"environment", "is a stage in which no environment takes promotions", "deploy it with the operation converge"}
	}
	return promoted, err
}

// startPlans lists the members for the matrix of the job plan-promotion. It starts no stage.
func (r routing) startPlans(ctx context.Context, selected selectedStage) int {
	promoted, err := r.promotedMembers(ctx, selected)
	if err != nil {
		return r.fail(err)
	}
	r.step.note("next: the plans for " + strings.Join(promoted, ", "))
	return r.step.end(report.RunUnchanged, nil, stepfile.Output{Name: "next-environments", Value: strings.Trim(jsonList(promoted), "[]")})
}

// startPromotion implements the job start-promotion. It shows the plans of all members on one page. For the operation promote it then starts
// the jobs of those with work, unless a plan has failed or lacks an approval code.
func (r routing) startPromotion(ctx context.Context, selected selectedStage) int {
	promoted, err := r.promotedMembers(ctx, selected)
	if err != nil {
		return r.fail(err)
	}
	run := r.newStageRun()
	var plans []memberPlan // those with work
	var failed, held []string
	digests := map[string]string{}
	for _, name := range selected.members {
		plan, err := r.findMemberPlan(name)
		digests[name] = plan.ID.Digest
		switch {
		case !slices.Contains(promoted, name):
			run.Unpromoted = append(run.Unpromoted, name)
		case errors.Is(err, fs.ErrNotExist):
			failed = append(failed, name)
		case err != nil:
			return r.fail(err)
		case plan.Held:
			held = append(held, name)
		case plan.Idle:
			run.Idle = append(run.Idle, name)
		default:
			run.Pending = append(run.Pending, name)
			plans = append(plans, plan)
		}
	}
	run.Topics = r.planTopics(plans)
	onHold := report.Explain("nothing is promoted to %s, because the changes are on hold", report.Names(held)).
		Advising("the page of each such plan says how to release them")
	switch {
	case len(failed) > 0:
		return r.refuseStage(run, selected, report.Explain("nothing was promoted, because the plan failed for %s", report.Names(failed)).
			Advising("fix the error that each failed job shows, and run the failed jobs again"))
	case len(held) > 0 && len(plans) == 0:
		return r.refuseStage(run, selected, onHold)
	case len(held) > 0:
		run.Problems = append(run.Problems, onHold.Problem(report.Warning))
		r.raise(run.Problems...)
	}
	if len(plans) == 0 {
		r.showStage(run, selected)
		return r.idle(ctx, "the promotion changes no environment of the stage")
	}
	return r.startPlanned(run, selected, plans, digests)
}

// startPlanned shows a StageRun whose plans have work. It starts their jobs if it deploys, has all approval codes, and is the plan that the
// form names. digests are those of all members.
func (r routing) startPlanned(run markdown.StageRun, selected selectedStage, plans []memberPlan, digests map[string]string) int {
	f, id := r.step.own, stagePlanID(plans, digests)
	var needed []report.ApprovalCode
	var unapproved []string
	for _, plan := range plans {
		needed = append(needed, plan.Approvals...)
		if plan.lacksCodes(f) {
			unapproved = append(unapproved, plan.Environment)
		}
	}
	unmatched := report.UnmatchedCodes(needed, f.Words(form.Approve))
	r.raise(unmatched...)
	run.Problems = append(run.Problems, unmatched...)
	needsCodes := report.Explain("the promotion needs an approval in %s", report.Names(unapproved))
	deploys, severity := f.Operation() == form.Promote, report.Error
	var cause *report.Explanation
	switch read := f.PlanID(); {
	case !read.IsZero() && read.Digest != form.StageDigest(digests):
		cause = explainOtherPlan()
	case len(unapproved) > 0 && deploys && plans[0].RequiresCodes:
		cause = needsCodes
	case len(unapproved) > 0:
		cause, severity = needsCodes, report.Warning
	}
	options := r.step.optionsFor(selected.members[0])
	if cause != nil {
		run.Problems = append(run.Problems, r.offerReleases(cause, severity, plans, id))
	}
	r.showStage(run, selected)
	switch {
	case cause != nil && severity == report.Error:
		return max(exitFailed, r.step.failResult())
	case deploys:
		return r.start(selected.index, run.Pending)
	case cause == nil && options.Workflow.Generated:
		r.step.topics = append(r.step.topics, markdown.Release(withReleases(explainRelease(), f, plans, id), options))
	}
	return r.step.end(report.RunPlanned, nil)
}

// planTopics returns the changes that the form's approval codes allow, and then the effects of the plans, with equal ones listed once.
func (r routing) planTopics(plans []memberPlan) (topics []markdown.Topic) {
	var distinct []markdown.PlannedEffects
	members := map[markdown.PlannedEffects][]string{}
	for _, plan := range plans {
		if given := plan.given(r.step.own); len(given) > 0 {
			topics = append(topics, markdown.Approvals(plan.Environment, given, r.step.summaryOptions()))
		}
		if members[plan.Effects] == nil {
			distinct = append(distinct, plan.Effects)
		}
		members[plan.Effects] = append(members[plan.Effects], plan.Environment)
	}
	for _, effects := range distinct {
		topics = append(topics, markdown.EqualEffects(members[effects], effects))
	}
	return topics
}

// offerReleases logs why the plans are not deployed as they are, and returns that problem for the page. The page offers the run that
// releases them. A command takes neither a stage nor an ID, so the log has one for each plan.
func (r routing) offerReleases(cause *report.Explanation, severity report.Severity, plans []memberPlan, id form.PlanID) report.Problem {
	separately := cause
	for _, plan := range plans {
		separately = separately.Offering(promotionOf(r.step.own.In(plan.Environment), codesOf(plan.Approvals)))
	}
	r.raise(separately.Problem(severity))
	if !r.step.optionsFor(plans[0].Environment).Workflow.Generated {
		return separately.Problem(severity)
	}
	return withReleases(cause, r.step.own, plans, id).Problem(severity)
}
