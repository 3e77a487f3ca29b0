package planreview

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Unadopted reports whether the Unit is marked as existing and has never been deployed, so that its resources are still those of another
// program. Its plans are checked under any policy.
func (s Subject) Unadopted() bool { return s.Unit.Metadata.Existing() && s.Receipt == nil }

// Adopts reports whether a plan takes resources that exist already: the Unit is unadopted, or its driver has found resources of another
// tool. Such a plan must be empty, reviewed or approved: its changes usually mean that the Unit differs from the job it replaces.
func (s Subject) Adopts(p driver.Proposal) bool {
	return !s.tearsDown() && (s.Unadopted() || p.Adoption != nil)
}

// Unadopted is Subject.Unadopted for a Unit of a state.
func Unadopted(state *observed.State, name string) bool {
	u := state.Unit(name)
	return u != nil && u.Metadata.Existing() && undeployed(state, name)
}

// undeployed reports whether a Unit has no Receipt. One that cannot be read counts as a deployment.
func undeployed(state *observed.State, name string) bool {
	receipt, err := state.LastReceipt(name)
	return receipt == nil && err == nil
}

// ReviewsAdoption reports whether the policy "adoption: review" can block a Unit's next deployment.
func (p Policy) ReviewsAdoption(drivers driver.Registry, u *observed.Unit) bool {
	if !p.Adoption || u == nil || u.Metadata.Deletion != nil {
		return false
	}
	return drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Adopts
}

// ApprovesAdoption reports whether one of the approval codes names a Unit of state whose adoption can be blocked. Such a code is
// compared with that Unit's plan even if the policy takes no other approvals.
func (p Policy) ApprovesAdoption(drivers driver.Registry, state *observed.State) bool {
	return slices.ContainsFunc(p.ApprovedUnits(), func(name string) bool {
		u := state.Unit(name)
		return u != nil && (Unadopted(state, name) || p.ReviewsAdoption(drivers, u))
	})
}

// checkAdoption returns the objection to an adoption, or else the reviewed plans that it needed.
func (r *Reviewer) checkAdoption(ctx context.Context, s Subject, p driver.Proposal) (sources []string, o *objection) {
	switch {
	case p.EmptyState:
		o = r.wholePlan(emptiness(p), p)
	case r.deletesAdopted(p):
		o = r.wholePlan(deletesResources, p)
	case p.Adoption != nil:
		sources, o = r.compareDifferences(ctx, s, p.Adoption)
	default:
		sources, o = r.compare(ctx, s, p, reviewedPlan.readChanges)
	}
	if o != nil {
		o.summary = "the " + premiseOf(s) + o.summary
		o.notes = slices.Concat(o.notes, r.adoptionAdvice(s, p), r.policy.PromotionAdvice())
	}
	return sources, o
}

// deletesAdopted reports whether the policy "adoption: review" guards a deletion in the first plan of a Terraform Unit. The object that an
// interrupted replacement has left behind does not count. For other kinds, see needsApproval.
func (r *Reviewer) deletesAdopted(p driver.Proposal) bool {
	isDeletion := func(c changeset.Resource) bool { return c.Action == changeset.Destroy && c.LeftoverOf == "" }
	return r.policy.Adoption && p.Adoption == nil && slices.ContainsFunc(p.Resources, isDeletion)
}

// wholePlan returns an objection to all changes of an adoption. No review overrides it: in the pull request that adds a Unit, a plan
// that creates everything looks normal, and a deletion is easily missed.
func (r *Reviewer) wholePlan(summary string, p driver.Proposal) *objection {
	o := &objection{summary: summary, changes: r.changesOf(p)}
	for _, c := range o.changes {
		o.lines = append(o.lines, c.String())
	}
	return o
}

// compareDifferences objects to the differences between a Unit and its running application, unless reviewed plans have shown all of them
// with their values. The objection then lists them all, because they often have one cause.
func (r *Reviewer) compareDifferences(ctx context.Context, s Subject, a *driver.Adoption) ([]string, *objection) {
	p := driver.Proposal{Resources: slices.Clone(a.Differences)}
	for _, image := range a.Images {
		p.Resources = append(p.Resources, image.Resource)
	}
	o := &objection{summary: "it differs from what runs", lines: r.describeDifferences(a), changes: r.changesOf(p)}
	if slices.ContainsFunc(a.Differences, r.needsApproval) {
		return nil, o
	}
	sources, unreviewed := r.compare(ctx, s, p, func(plan reviewedPlan) []changeset.Change {
		return append(plan.shownChanges(), r.coveredImages(plan, a.Images)...)
	})
	if unreviewed == nil {
		return sources, nil
	}
	o.summary += ", and no reviewed plan showed all of these values"
	o.notes = unreviewed.notes
	return nil, o
}

// readChanges returns the changes of a plan, unless the command that deploys it has made it. Otherwise promote --converge --yes would review
// a wrong guess by itself, in production.
func (p reviewedPlan) readChanges() []changeset.Change {
	if p.immediate {
		return nil
	}
	return p.Changes
}

// shownChanges returns the readChanges without the values that the plan has hidden from its reviewer.
func (p reviewedPlan) shownChanges() (shown []changeset.Change) {
	for _, c := range p.readChanges() {
		shown = append(shown, c.OnlyShown())
	}
	return shown
}

// needsApproval reports whether no review allows a difference: it loses a resource, or sets a value that plans hide.
func (r *Reviewer) needsApproval(difference changeset.Resource) bool {
	return difference.Action.Destructive() || !difference.ShowsValues(r.redact)
}

// describeDifferences returns one line for each difference.
func (r *Reviewer) describeDifferences(a *driver.Adoption) (lines []string) {
	const shown = 10
	for _, d := range a.Differences {
		line := d.Change(r.redact).String()
		if d.Action == changeset.Update {
			line += ": " + wording.Some(d.Attributes(r.redact), shown)
		}
		lines = append(lines, line)
	}
	for _, image := range a.Images {
		lines = append(lines, r.describeImage(image))
	}
	return lines
}

// forWithdrawal rewords the objection to the teardown of an unadopted Unit, and adds the remedy that keeps its resources.
func (o objection) forWithdrawal(environment string, u *observed.Unit) objection {
	o.summary = "the Unit is marked as existing and gitopsctr has never deployed it, but " + o.summary
	keep := keepResources(environment, u)
	o.lines = append(o.lines, "To keep them: "+keep.Command(), "Or "+report.KeepInForm+".")
	o.remedies = []remedy.Remedy{keep}
	return o
}
