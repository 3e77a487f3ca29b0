package forecast

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// planTeardowns runs the destroy plans of marked Units. A teardown that the tool refuses fails the plan.
func (p *planning) planTeardowns(ctx context.Context) {
	if p.request.Static {
		return
	}
	var names []string
	for _, name := range p.units().Covered() {
		u := p.known.next.Unit(name)
		if u == nil || u.Metadata.Deletion == nil {
			continue
		}
		drivers := p.op.Runner.Drivers
		_, plans := drivers[u.Kind].(driver.DestroyPlanner)
		namesLosses := plans && (u.Source() != nil || drivers.Capabilities(u.Kind).ListsLosses)
		// Other drivers cannot list what they destroy. Their teardown is planned only if a review or a question needs an entry for the whole Unit.
		if namesLosses || p.session.Policy().Active() || p.shown != nil {
			names = append(names, name)
		}
	}
	p.teardowns = p.planDestroys(ctx, names, reason.Marked.List())
}

// planRemovals runs the destroy plans of Units whose documents were removed. The review of the pull request then
// covers a later delete, and shows its approval codes. The merge itself destroys nothing, so these plans neither
// count as changes nor fail the run.
func (p *planning) planRemovals(ctx context.Context, results []report.UnitResult) {
	policy := p.session.Policy()
	// Without a review or a guard of all losses, a plan is shown only if it deletes data.
	showsAll := p.known.reviewed || (policy.GuardsLosses() && !p.request.Static)
	showsData := policy.GuardsOnlyData() && !p.request.Static
	if !showsAll && !showsData {
		return
	}
	if p.view.Gated() || p.proposed != nil { // behind a gate the deletion has its own pull request, and a promotion reviews none
		return
	}
	var names []string
	for _, r := range results {
		wanted := showsAll || p.op.Runner.Drivers.Capabilities(r.Kind).ProposesChanges
		if r.DeleteWith != nil && wanted && p.known.plans[r.Unit] == nil { // a record holds one plan for each Unit
			names = append(names, r.Unit)
		}
	}
	plans := p.planDestroys(ctx, names, reason.RemovalPreview.List())
	for i := range results {
		r := &results[i]
		switch plan, planned := plans[r.Unit]; {
		case r.DeleteWith == nil, r.Withdrawn() && !planned:
		case !showsAll && len(plan.GuardedData) == 0:
			if plan.Is(report.Failed) {
				r.AddWarning(report.Explain("destroying this Unit may delete data and need an approval, but the plan for that failed").Quoting(plan.Err))
			}
		case !planned:
			r.AddWarning(report.Explain("destroying this Unit will need an approval, because it has a pending deployment"))
		case plan.Is(report.Failed):
			r.AddWarning(report.Explain("destroying this Unit will need an approval, because the plan for that failed").Quoting(plan.Err))
		default:
			r.PlanText = plan.PlanText
			r.NeededApproval, r.GuardedData = plan.NeededApproval, plan.GuardedData
			if data := strings.Join(plan.GuardedData, ", "); data != "" {
				r.AddWarning(report.Explain("destroying this Unit will need an approval, because that deletes data").Quoting(data))
			}
		}
	}
}

// dropReviewableCodes removes the approval codes from the results if the review of this plan already approves the changes.
// The user then has no need to pass them to --approve. They stay if the policy guards a loss, a check blocked a plan or a Unit
// is unadopted. The codes of teardowns are still logged, in case this plan does not count as reviewed.
func (p *planning) dropReviewableCodes(results []report.UnitResult) {
	beyondReview := slices.ContainsFunc(results, func(r report.UnitResult) bool {
		return r.NeededApproval != "" && (len(r.GuardedData) > 0 || r.Rejected() || planreview.Unadopted(p.known.next, r.Unit))
	})
	if p.session.Policy().GuardsLosses() || beyondReview {
		return
	}
	if codes := report.TeardownApproval(report.Run{Units: results}); codes != "" {
		p.op.Report.Emit(report.Notef("NOTE", "unless this plan counts as reviewed, the teardown needs --approve, or the input approve, set to %s", codes))
	}
	for i := range results {
		results[i].NeededApproval = ""
	}
}

// asMarked returns a Unit with the deletion mark that delete would publish. An approval code depends on the blob ID
// of that document.
func asMarked(u *observed.Unit) (*observed.Unit, error) {
	if u.Metadata.Deletion != nil {
		return u, nil
	}
	marked := *u
	marked.Unit = u.Marked()
	data, err := marked.Encode(document.FormatOf(u.Path))
	marked.Blob = document.BlobID(data)
	return &marked, err
}

// planDestroys returns the destroy plans of Units by name.
func (p *planning) planDestroys(ctx context.Context, names []string, why reason.List) map[string]report.UnitResult {
	plans := map[string]report.UnitResult{}
	var tasks []runner.Task
	for _, name := range names {
		t, err := p.newTask(ctx, name)
		if err == nil {
			t.Unit, err = asMarked(t.Unit)
		}
		if err != nil {
			plans[name] = report.UnitResult{Unit: name, Kind: t.Unit.Kind, Outcome: report.Failed, Err: err.Error()}
			continue
		}
		t.Reason = why
		if !p.view.Gated() {
			t.Fallback = p.applier.Documents().TeardownFallback(p.view.Scope, p.known.next, t.Unit, p.known.candidate)
		}
		tasks = append(tasks, t)
	}
	p.ran = append(p.ran, names...)
	maps.Copy(plans, p.workers.RunAll(ctx, tasks))
	return plans
}

// blockedTeardowns warns about the teardowns that no converge of this environment can unblock.
func (s *summary) blockedTeardowns(units []report.UnitResult) (warnings []report.Problem) {
	for _, u := range units {
		if consumers := s.known.next.ExternalConsumers(u.Unit); u.Teardown() && len(consumers) > 0 {
			warning := report.Explain("this Unit will not be destroyed while it is still needed by %s", report.AllNames(consumers)).
				Advising("delete those Units or remove their references, and deploy their environments").UnitProblem(report.Warning, u.Unit)
			s.report.Emit(warning)
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// warnOfIgnoredEdits names the files that each teardown would not use. A teardown runs the Unit's pinned source, so a later edit that
// protects a resource, such as a removed block, has no effect on it.
func (p *planning) warnOfIgnoredEdits(ctx context.Context, results []report.UnitResult) {
	files := p.op.Apply.Builder.NewComparer()
	for i := range results {
		r := &results[i]
		u := p.known.next.Unit(r.Unit)
		if !p.destroysWithSource(*r, u) {
			continue
		}
		changed := p.editedSincePin(ctx, files, u)
		if len(changed) == 0 {
			continue
		}
		warning := report.Explain("destroying this Unit ignores the changes to %s", report.Names(changed))
		switch {
		case !slices.Contains(p.view.State.Deleting(), r.Unit):
			warning = warning.Advising("to use them, deploy them before you remove the document")
		case finalizer.CancelRemedy(p.view.State, r.Unit) != nil:
			warning = warning.Advising("to use them, cancel the deletion and deploy them first")
		}
		r.AddWarning(warning)
	}
}

// destroysWithSource reports whether a Unit is marked or has lost its document, and its teardown would destroy something by running its files.
func (p *planning) destroysWithSource(r report.UnitResult, u *observed.Unit) bool {
	leaves := r.Teardown() || (r.DeleteWith != nil && !r.Withdrawn())
	if !leaves || u == nil || u.Source() == nil {
		return false
	}
	drivers := p.op.Runner.Drivers
	return drivers.Destroys(u.Kind, u.Spec) && drivers.Retention(u.Kind, u.Spec) == ""
}

// editedSincePin returns the input files of a Unit that differ in the planned commit or, without one, on the source branch. It returns nil
// if the Unit's source was removed there.
func (p *planning) editedSincePin(ctx context.Context, files *inputs.Comparer, u *observed.Unit) []string {
	revision := p.view.Rules.MainlineHead()
	if documents := p.applier.Documents(); !documents.FromDesiredState {
		revision = cmp.Or(documents.Revision, revision)
	}
	if revision == "" || !files.Exist(ctx, u.Source(), revision) {
		return nil
	}
	changed, _ := files.Changed(ctx, inputs.OfDesired(p.scope.Environment, u.Unit), u.Source().Revision, revision) // the destroy plan reports a lost commit
	return changed
}
