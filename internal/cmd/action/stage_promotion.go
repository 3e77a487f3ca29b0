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
	"github.com/gitopsctr/gitopsctr/internal/remedy"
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
	for _, name := range selected.members {
		switch plan, err := r.findMemberPlan(name); {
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
	return r.startPlanned(ctx, run, selected, plans)
}

// startPlanned shows a StageRun whose plans have succeeded, and starts its jobs if it deploys and has all approval codes.
func (r routing) startPlanned(ctx context.Context, run markdown.StageRun, selected selectedStage, plans []memberPlan) int {
	deploys := r.step.own.Operation() == form.Promote
	var needed []report.ApprovalCode
	for _, plan := range plans {
		needed = append(needed, plan.Approvals...)
	}
	unmatched := report.UnmatchedCodes(needed, r.step.own.Words(form.Approve))
	r.raise(unmatched...)
	run.Problems = append(run.Problems, unmatched...)
	unapproved := slices.DeleteFunc(slices.Clone(plans), func(p memberPlan) bool { return !p.lacksCodes(r.step.own) })
	switch {
	case len(unapproved) == 0:
	case deploys && unapproved[0].RequiresCodes:
		run.Problems = append(run.Problems, r.askForCodes(plans, unapproved, report.Error))
		r.showStage(run, selected)
		return max(exitFailed, r.step.failResult())
	default:
		run.Problems = append(run.Problems, r.askForCodes(plans, unapproved, report.Warning))
	}
	r.showStage(run, selected)
	switch {
	case len(plans) == 0:
		return r.idle(ctx, "the promotion changes no environment of the stage")
	case !deploys:
		return r.step.end(report.RunPlanned, nil)
	}
	return r.start(selected.index, run.Pending)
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

// askForCodes logs that some plans are unapproved, and returns that problem for the page. The page offers one run for the stage, with the
// codes of all plans. A command takes no stage, so the log has one for each plan.
func (r routing) askForCodes(plans, unapproved []memberPlan, severity report.Severity) report.Problem {
	var names, codes []string
	for _, plan := range unapproved {
		names = append(names, plan.Environment)
	}
	fact := report.Explain("the promotion needs an approval in %s", report.Names(names))
	separately, pinned := fact, plans[0].Entries
	for _, plan := range plans {
		own := codesOf(plan.Approvals)
		separately = separately.Offering(promotionOf(form.New(form.Promote, plan.Environment, plan.Entries...), own))
		codes = append(codes, own...)
		if !slices.Equal(plan.Entries, plans[0].Entries) {
			pinned = r.step.own.Entries()
		}
	}
	r.raise(separately.Problem(severity))
	if !r.step.optionsFor(names[0]).Workflow.Generated {
		return separately.Problem(severity)
	}
	return fact.Offering(promotionOf(form.New(form.Promote, r.step.own.Environment(), pinned...), codes)).Problem(severity)
}

// promotionOf returns the operation that promotes the selection of a form, with approval codes.
func promotionOf(f form.Run, codes []string) remedy.Remedy {
	source, release, _ := strings.Cut(f.Get(form.From), "@")
	return remedy.Remedy{Operation: remedy.Promote, Environment: f.Environment(), Services: words(f.Service()), Units: f.Words(form.Unit),
		Source: source, Release: release, Hotfix: f.Get(form.Revision), Converges: true, Approval: strings.Join(codes, ",")}
}
