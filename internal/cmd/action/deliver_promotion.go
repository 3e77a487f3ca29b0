package action

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// planPromotion implements the job plan-promotion. For the operation promote it starts the environment's job, unless that would have no
// work, or would block a Unit for the lack of an approval code.
func (d *delivery) planPromotion(ctx context.Context) int {
	f := d.step.own
	// Gitea starts all jobs of a matrix. A workflow of an earlier release has no matrix here, and its input environment is ignored.
	own := d.step.gh.GetInput("environment")
	if isForAnother := own != "" && own != f.Environment(); isForAnother && d.step.formDefinition().OffersStage() {
		return d.idle(ctx, "the run is for "+f.Environment())
	}
	code, requiresCodes := d.runPromotionPlan(ctx, false)
	if code != exitOK || d.step.result == nil {
		return code
	}
	plan := d.newMemberPlan(requiresCodes)
	unmatched := report.UnmatchedCodes(plan.Approvals, f.Words(form.Approve))
	d.raise(unmatched...)
	d.step.result.Run.Problems = append(d.step.result.Run.Problems, unmatched...)
	switch read := f.PlanID(); {
	case d.step.tally.idle:
		d.step.note("the promotion changes nothing in " + f.Environment() + ", so its job is not started")
		return exitOK
	case f.Operation() != form.Promote:
		d.offerRelease(plan)
		return exitOK
	case !read.IsZero() && read.Digest != plan.ID.Digest:
		return d.refusePlan(plan, explainOtherPlan(), markdown.OtherPlan)
	case requiresCodes && plan.lacksCodes(f):
		return d.refusePlan(plan, report.ExplainUnapproved(d.step.previous.Run, f.Words(form.Approve)), markdown.Unapproved)
	}
	return d.startSelected(ctx)
}

// runPromotionPlan plans and records the form's promotion. It returns an exit code, and the input require-approval-codes.
// With mayBeHeld, it also succeeds if holds leave nothing to promote.
func (d *delivery) runPromotionPlan(ctx context.Context, mayBeHeld bool) (code int, requiresCodes bool) {
	job, err := d.parsePresets(promotionPlanPresets(d.step.own))
	for i, req := range job.Requests {
		job.Requests[i].FailOn.ExceptHeld = mayBeHeld
		if call, promotes := req.Call.(*promoteCall); promotes {
			call.Request.LaterApprovals = d.step.own.Words(form.Approve)
			call.Request.Identifies, call.Request.Read = true, d.step.own.PlanID()
		}
	}
	inputs := &parser{get: d.step.gh.GetInput}
	requiresCodes = inputs.boolean("require-approval-codes") // the workflows of earlier releases lack it
	return d.runJob(ctx, job, cmp.Or(err, inputs.err)), requiresCodes
}

// adviseNewPlan adds the entries of a new run to the page of the form's promotion, if its reviewed plan was stale.
func (d *delivery) adviseNewPlan() {
	if last := d.step.previous.Run; last.Operation != report.OpPromote || last.Result != report.RunStale {
		return
	}
	problem := explainOutdatedPlan(d.step.request()).Problem(report.Error)
	d.raise(problem)
	d.step.result.Run.Problems = slices.Insert(d.step.result.Run.Problems, 0, problem)
}

// offerRelease ends the page of a plan with the run that releases it.
func (d *delivery) offerRelease(plan memberPlan) {
	options := d.step.optionsFor(plan.Environment)
	if !options.Workflow.Generated || plan.ID.Digest == "" {
		return
	}
	e := explainUpdateForIDs()
	if options.Workflow.Form.HasID() {
		d.step.result.Run.Next = nil // the release has its codes
		e = withReleases(explainRelease(), d.step.own, []memberPlan{plan}, plan.ID)
	}
	d.step.topics = append(d.step.topics, markdown.Release(e, options))
}

// refusePlan fails the job of a plan that may not be published. On its page, the run that releases the plan replaces the remedies of the cause.
func (d *delivery) refusePlan(plan memberPlan, cause *report.Explanation, topic func(string, report.Problem, markdown.Options) markdown.Topic) int {
	d.raise(cause.Problem(report.Error))
	d.step.result.Run.Next = nil // the topic has it
	options := d.step.optionsFor(plan.Environment)
	switch {
	case !options.Workflow.Generated:
	case options.Workflow.Form.HasID():
		cause = withReleases(&report.Explanation{Fact: cause.Fact}, d.step.own, []memberPlan{plan}, plan.ID)
	default:
		cause = cause.Advising("%s", explainUpdateForIDs().Fact)
	}
	d.step.topics = append(d.step.topics, topic(plan.Environment, cause.Problem(report.Error), options))
	return max(exitFailed, d.step.end(report.RunFailed, nil))
}
