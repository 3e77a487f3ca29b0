package action

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The jobs of the members of a stage.

// deliverMember implements the jobs with credentials. A forge that cannot compute a matrix also starts those that have no work.
func (d *delivery) deliverMember(ctx context.Context) int {
	f, name := d.step.own, d.step.gh.GetInput("environment")
	selected, err := d.selectStage()
	switch {
	case err != nil:
		return d.fail(err)
	case name == "":
		return d.fail(report.Explain("this workflow cannot plan the promotion of a stage").
			Advising("merge the result of `gitopsctr create workflow --force`").Err())
	case !slices.Contains(selected.members, name):
		return d.idle(ctx, "the run is for the "+f.Environment())
	case f.Operation().Has(form.Promotes):
		return d.promoteMember(ctx, selected, name)
	}
	return d.deliverPreviewed(ctx, name)
}

// deliverPreviewed runs the form's operation in one member, bound to that member's part of the outputs of route.
func (d *delivery) deliverPreviewed(ctx context.Context, name string) int {
	f := d.step.own
	effects, commits := parseMemberValues(d.step.gh.GetInput(previewedEffects)), parseMemberValues(d.step.gh.GetInput(rollbackRevision))
	_, hasWork := effects[name]
	rollsBack, holds := f.Operation() == form.Rollback, f.Operation() == form.Hold
	d.step.own = f.In(name)
	switch {
	case holds: // it is never refused
	case len(effects) == 0, rollsBack && commits[name] == "":
		return d.fail(report.Explain("this job changed nothing, because the first job passed on no preview for `%s`", name).
			Advising("to preview it alone, %s", instruction(d.step.own)).Err())
	case !hasWork:
		return d.idle(ctx, "the preview showed no work for "+name)
	}
	code := d.deliverBound(ctx, effects[name], commits[name])
	if began := d.step.result != nil; f.Get(form.Revision) == release.Previous && began && code != exitOK {
		problem := explainPartialRollback(f, commits, name).Problem(report.Notice)
		d.step.topics = append(d.step.topics, markdown.UnfinishedRollback(name, problem, d.step.optionsFor(name)))
	}
	return code
}

// promoteMember plans or deploys the promotion of one member. The deployment gets only the approval codes of its own plan.
func (d *delivery) promoteMember(ctx context.Context, selected selectedStage, name string) int {
	promoted, err := d.promotedMembers(ctx, selected)
	if err != nil {
		return d.fail(err)
	}
	if !slices.Contains(promoted, name) {
		return d.idle(ctx, name+" takes no promotions")
	}
	choice := d.step.own.Environment()
	d.step.own = d.step.own.In(name)
	if d.step.gh.GetInput("plan") == "true" {
		return d.planMember(ctx)
	}
	plan, err := readMemberPlan(d.directory(), name)
	if err != nil {
		return d.fail(report.Explain("this job changed nothing, because it lacks the plan for `%s`", name).Quoting(err.Error()).
			Advising("to plan it again, %s", instruction(d.step.request())).Err())
	}
	if plan.Idle || plan.Held {
		return d.idle(ctx, "the promotion changes nothing in "+name)
	}
	d.step.own = d.step.own.With(form.Approve, strings.Join(codesOf(plan.given(d.step.own)), ","))
	code := d.deliverBound(ctx, "", "") // its plan binds it
	if code != exitOK && slices.ContainsFunc(d.step.previous.Run.Units, report.UnitResult.FailedToApply) {
		d.offerStageRollback(ctx, choice, slices.DeleteFunc(promoted, func(other string) bool { return other == name }))
	}
	return code
}

// planMember plans the promotion of the form's environment. It writes a memberPlan only if that succeeds. A member on
// hold succeeds, so that it does not stop the release to the others.
func (d *delivery) planMember(ctx context.Context) int {
	code, requiresCodes := d.runPromotionPlan(ctx, true)
	if code != exitOK {
		return code
	}
	if len(d.step.result.Run.Approvals) > 0 {
		d.step.result.Run.Next = nil // the page of the stage offers one run with the codes of all members
	}
	if err := d.writeMemberPlan(d.newMemberPlan(requiresCodes)); err != nil {
		return d.fail(err)
	}
	return exitOK
}

// offerStageRollback adds to the page of a member whose promotion has failed that the others get the same release. If the page offers the
// member's rollback, it offers that for the stage too. choice is the stage's name in the form.
func (d *delivery) offerStageRollback(ctx context.Context, choice string, others []string) {
	if len(others) == 0 {
		return
	}
	name, own := d.step.own.Environment(), d.step.previous.Run.Next
	options := d.step.optionsFor(name)
	e := report.Explain("the same release was promoted to the whole stage, so %s may run it now", report.Names(others))
	if own != nil && own.Operation == remedy.Rollback && options.Workflow.Generated { // no command takes a stage
		commit, err := d.sourceCommit(ctx, *own)
		d.step.warnOf(err, "the summary offers no rollback of the stage")
		if commit != "" && err == nil {
			all := *own
			all.Environment, all.Revision = choice, report.Abbreviate(commit)
			e = e.Offering(all)
		}
	}
	d.step.topics = append(d.step.topics, markdown.ReleasedToStage(e.Problem(report.Warning), options))
}

// sourceCommit returns the source commit that names the target of a rollback, or "".
func (d *delivery) sourceCommit(ctx context.Context, offer remedy.Remedy) (commit string, err error) {
	ctx, cancel := pause.WithGracePeriod(ctx) // a cancelled promotion needs the offer too
	defer cancel()
	request := rollback.Request{Target: environment.Target{Environment: offer.Environment},
		Selection: rollback.Selection{Units: offer.Units, ToDesiredRevision: offer.Revision}}
	err = askAfter(ctx, d.ops, d.step.result.request, func(e *engine.Engine) (err error) {
		if err := e.Services.ForRollback(ctx, &request, offer.Services); err != nil {
			return err
		}
		commit, err = e.SourceCommit(ctx, request)
		return err
	})
	return commit, err
}
