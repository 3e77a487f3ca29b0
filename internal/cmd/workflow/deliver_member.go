package workflow

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// deliverMember implements the job of one member of a stage. A forge that cannot compute a matrix also starts those that have no work.
func (p part) deliverMember(ctx context.Context) (Decision, error) {
	name := p.job.Environment
	member := p.member(name)
	selected, err := p.selectStage()
	switch {
	case err != nil:
		return Decision{}, err
	case name == "":
		return Decision{}, report.Explain("this workflow cannot plan the promotion of a stage").
			Advising("merge the result of `gitopsctr create workflow --force`").Err()
	case !slices.Contains(selected.members, name):
		return p.idle("the run is for the " + p.form.Environment()), nil
	case !p.form.Operation().Has(dispatch.Promotes):
		return member.conclude(member.deliverPreviewed(ctx)), nil
	}
	promoted, err := p.promotedMembers(ctx, selected)
	switch {
	case err != nil:
		return Decision{}, err
	case !slices.Contains(promoted, name):
		return p.idle(name + " takes no promotions"), nil
	case p.job.Plans:
		return member.conclude(member.planMember(ctx)), nil
	}
	others := slices.DeleteFunc(promoted, func(other string) bool { return other == name })
	return member.conclude(member.promoteMember(ctx, others)), nil
}

// deliverPreviewed runs the form's operation in a member, bound to that member's part of the Bindings.
func (p part) deliverPreviewed(ctx context.Context) (Decision, error) {
	f, name := p.form, p.form.Environment()
	effects, commits := parseMemberValues(p.job.Bindings.Effects), parseMemberValues(p.job.Bindings.Revision)
	_, hasWork := effects[name]
	switch {
	case f.Operation() == dispatch.Hold: // it is never refused
	case len(effects) == 0, f.Operation() == dispatch.Rollback && commits[name] == "":
		cause := report.Explain("this job changed nothing, because the first job passed on no preview for `%s`", name)
		return Decision{}, advisingRun(cause, "to preview it alone", f).Err()
	case !hasWork:
		return p.idle("the preview showed no work for " + name), nil
	}
	d, last := p.deliverBound(ctx, Bindings{Effects: effects[name], Revision: commits[name]})
	hasNextStep := len(report.Named(last, report.Failed)) > 0
	isUnfinished := d.hasRun() && !d.passes()
	restoresPrevious := f.Get(dispatch.Revision) == releaselookup.Previous
	if isUnfinished && restoresPrevious && !hasNextStep {
		problem := explainPartialRollback(f, commits[name]).Problem(report.Warning)
		d = d.then(showing(markdown.UnfinishedRollback(name, problem, p.page(name))))
	}
	return d, nil
}

// planMember plans the promotion of a member. It writes a memberPlan only if that succeeds. A member on hold succeeds, so that it does not
// stop the release to the others.
func (p part) planMember(ctx context.Context) (Decision, error) {
	done, err := p.run(ctx, Task{Presets: promotionPlanPresets(p.form), MayBeHeld: true})
	switch {
	case err != nil:
		return Decision{}, err
	case done.Exit != params.ExitOK:
		return p.reported(done), nil
	}
	return p.reportedBeforeRelease(done), writeMemberPlan(p.job, p.newMemberPlan(done))
}

// promoteMember deploys the promotion of a member, with only the approval codes of its own plan. others get the same release.
func (p part) promoteMember(ctx context.Context, others []string) (Decision, error) {
	name := p.form.Environment()
	plan, err := readMemberPlan(p.job.Directory, name)
	if err != nil {
		cause := report.Explain("this job changed nothing, because it lacks the plan for `%s`", name).Quoting(err.Error())
		return Decision{}, advisingRun(cause, "to plan it again", p.request()).Err()
	}
	if plan.Idle || plan.Held {
		return p.idle("the promotion changes nothing in " + name), nil
	}
	approved := p.with(p.form.With(dispatch.Approve, strings.Join(codesOf(plan.given(p.form)), ",")))
	d, last := approved.deliverBound(ctx, Bindings{}) // its plan binds it
	if isBroken := !d.passes() && slices.ContainsFunc(last.Units, report.UnitResult.FailedToApply); isBroken && len(others) > 0 {
		d = d.then(p.offerStageRollback(ctx, last.Next, others))
	}
	return d, nil
}

// offerStageRollback says on the page of a member whose promotion has failed that the others get the same release. own is the page's next
// step, or nil. If that is the member's rollback, it offers one for the stage too.
func (p part) offerStageRollback(ctx context.Context, own *remedy.Remedy, others []string) (d Decision) {
	options := p.page(p.form.Environment())
	e := report.Explain("the same release was promoted to the whole stage, so %s may run it now", report.Names(others))
	if own != nil && own.Operation == remedy.Rollback && options.Workflow.Generated { // no command takes a stage
		commit, err := p.sourceCommit(ctx, *own)
		d = warningOf(err, "the summary offers no rollback of the stage")
		if commit != "" && err == nil {
			all := *own
			all.Environment, all.Revision = p.job.Form.Environment(), report.Abbreviate(commit)
			e = e.Offering(all)
		}
	}
	return d.then(showing(markdown.ReleasedToStage(e.Problem(report.Warning), options)))
}

// sourceCommit returns the source commit that names the target of a rollback, or "".
func (p part) sourceCommit(ctx context.Context, offer remedy.Remedy) (commit string, err error) {
	ctx, cancel := pause.WithGracePeriod(ctx) // a cancelled promotion needs the offer too
	defer cancel()
	request := rollback.Request{Target: environment.Target{Environment: offer.Environment},
		Selection: rollback.Selection{Units: offer.Units, ToDesiredRevision: offer.Revision}}
	err = p.runner.Ask(ctx, deploymentPresets(p.form, offer.Environment)[0], nil, func(e *engine.Engine, _ stage.Session) (err error) {
		if err := e.Services.ForRollback(ctx, &request, offer.Services); err != nil {
			return err
		}
		commit, err = e.SourceCommit(ctx, request)
		return err
	})
	return commit, err
}
