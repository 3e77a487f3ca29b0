package workflow

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The promotion of a stage has four steps. route lists the promoted members. The job plan-promotion plans each, and uploads its record
// and its memberPlan. The job start-promotion reads all memberPlans, and starts the stage. Each job of the stage deploys its own record.

// promotedMembers returns the members that a promotion of the stage covers, or an error if it cannot be promoted.
func (p part) promotedMembers(ctx context.Context, selected selectedStage) (promoted []string, _ error) {
	err := p.ask(ctx, selected.members[0], func(e *engine.Engine) (err error) {
		promoted, err = e.Stages.Promoted(selected.members, p.form.Source().Environment)
		return err
	})
	if err == nil && len(promoted) == 0 {
		return nil, &params.InputError{Input: "environment", Problem: "is a stage in which no environment takes promotions", Fix: "deploy it with the operation converge"}
	}
	return promoted, err
}

// startPlans lists the members for the matrix of the job plan-promotion. It starts no stage.
func (p part) startPlans(ctx context.Context, selected selectedStage) (Decision, error) {
	promoted, err := p.promotedMembers(ctx, selected)
	if err != nil {
		return Decision{}, err
	}
	p.note("next: the plans for " + strings.Join(promoted, ", "))
	return Decision{Result: report.RunUnchanged, Next: Next{Environments: promoted}}, nil
}

// startPromotion implements the job start-promotion. It shows the plans of all members on one page. For the operation promote it then starts
// the jobs of those with work, unless a plan has failed or lacks an approval code.
func (p part) startPromotion(ctx context.Context, selected selectedStage) (Decision, error) {
	promoted, err := p.promotedMembers(ctx, selected)
	if err != nil {
		return Decision{}, err
	}
	run := p.newStageRun()
	var plans []memberPlan
	var failed, held []string
	for _, name := range selected.members {
		plan, err := findMemberPlan(p.job.Directory, name)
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
	v := judge(p.form, plans)
	run.Topics = p.planTopics(v.plans)
	onHold := report.Explain("nothing is promoted to %s, because the changes are on hold", report.Names(held)).
		Advising("the page of each such plan says how to release them")
	switch {
	case len(failed) > 0:
		return p.refuseStage(run, selected, report.Explain("nothing was promoted, because the plan failed for %s", report.Names(failed)).
			Advising("fix the error that each failed job shows, and run the failed jobs again")), nil
	case len(held) > 0 && v.ruling == nothingToPromote:
		return p.refuseStage(run, selected, onHold), nil
	case len(held) > 0:
		run.Problems = append(run.Problems, onHold.Problem(report.Warning))
	case v.ruling == nothingToPromote:
		return p.showStage(run, selected).then(p.idle("the promotion changes no environment of the stage")), nil
	}
	return p.startPlanned(run, selected, v)
}

// startPlanned shows a StageRun whose plans have work, and starts their jobs if the verdict releases them.
func (p part) startPlanned(run markdown.StageRun, selected selectedStage, v continuation) (Decision, error) {
	run.Problems = slices.Concat(run.Problems, v.unmatched)
	d := p.raise(run.Problems...)
	options := p.page(selected.members[0])
	cause, severity := v.objection()
	if cause != nil {
		offer := withCommands(cause, p.form, v.plans)
		d = d.then(p.raise(offer.Problem(severity)))
		if options.Workflow.Generated {
			offer = withReleases(cause, p.form, v.plans, v.id)
		}
		run.Problems = append(run.Problems, offer.Problem(severity))
	}
	d = d.then(p.showStage(run, selected))
	switch {
	case v.ruling == released:
		return p.start(d, selected.index, run.Pending)
	case v.ruling != onlyPlanned:
		return d.then(failure()), nil
	case cause == nil && options.Workflow.Generated:
		d = d.then(showing(markdown.Release(withReleases(explainRelease(), p.form, v.plans, v.id), options)))
	}
	return d.then(Decision{Result: report.RunPlanned}), nil
}

// objection says why the plans of a stage cannot be deployed as they are, or returns nil.
func (v continuation) objection() (*report.Explanation, report.Severity) {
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
func (p part) planTopics(plans []memberPlan) (topics []markdown.Topic) {
	var members []markdown.MemberEffects
	for _, plan := range plans {
		if given := plan.given(p.form); len(given) > 0 {
			topics = append(topics, markdown.Approvals(plan.Environment, given, p.job.Page))
		}
		members = append(members, markdown.MemberEffects{Environment: plan.Environment, PlannedEffects: plan.Effects})
	}
	return append(topics, markdown.EqualEffects(members)...)
}
