package review

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Unadopted reports whether the Unit is marked as existing and has never been deployed, so that its resources are still those of another
// program (docs/spec/adoption.md). Its plans are checked under any policy.
func (s Subject) Unadopted() bool { return s.Unit.Metadata.Existing() && s.Receipt == nil }

// Adopts reports whether the plan is for the first deployment of an unadopted Unit. Such a plan must be empty, reviewed or approved: its
// changes usually mean that the Unit differs from the job it replaces.
func (s Subject) Adopts() bool { return s.Unadopted() && !s.tearsDown() }

// Unadopted is Subject.Unadopted for a Unit of a state. A Receipt that cannot be read counts as a deployment.
func Unadopted(state *observed.State, name string) bool {
	u := state.Unit(name)
	if u == nil || !u.Metadata.Existing() {
		return false
	}
	receipt, err := state.LastReceipt(name)
	return receipt == nil && err == nil
}

// ApprovesAdoption reports whether one of the approval codes names an unadopted Unit of state. Such a code is compared with that
// Unit's plan even if the policy takes no approvals.
func (p Policy) ApprovesAdoption(state *observed.State) bool {
	for _, code := range p.Approvals {
		name, _, _ := strings.Cut(code, ":")
		if Unadopted(state, name) {
			return true
		}
	}
	return false
}

// checkAdoption returns the objection to the first deployment of an unadopted Unit, or else the reviewed plans that it needed.
func (r *Reviewer) checkAdoption(ctx context.Context, s Subject, p driver.Proposal) (sources []string, o *objection) {
	switch {
	case p.EmptyState:
		o = r.emptyState(p)
	case p.Adoption != nil:
		sources, o = r.compareDifferences(ctx, s, p.Adoption.Differences)
	default:
		sources, o = r.compare(ctx, s, p, reviewedPlan.allChanges)
	}
	if o != nil {
		o.summary = "the Unit is marked as existing, but " + o.summary
		o.notes = append(o.notes, adoptionCauses(p), adoptionRemedy)
	}
	return sources, o
}

// emptyState returns the objection to an adoption that finds no resources. No review overrides it: in the pull request that adds a Unit,
// a plan that creates everything looks normal.
func (r *Reviewer) emptyState(p driver.Proposal) *objection {
	o := &objection{summary: emptiness(p), changes: r.changesOf(p)}
	for _, c := range o.changes {
		o.lines = append(o.lines, c.String())
	}
	return o
}

// compareDifferences objects to the differences between a Unit and its running application, unless reviewed plans have shown all of them
// with their values. The objection then lists them all, because they often have one cause.
func (r *Reviewer) compareDifferences(ctx context.Context, s Subject, differences []changeset.Resource) ([]string, *objection) {
	p := driver.Proposal{Resources: differences}
	o := &objection{summary: "it differs from what runs", lines: r.describeDifferences(differences), changes: r.changesOf(p)}
	if slices.ContainsFunc(differences, r.needsApproval) {
		return nil, o
	}
	sources, unreviewed := r.compare(ctx, s, p, reviewedPlan.shownChanges)
	if unreviewed == nil {
		return sources, nil
	}
	o.summary += ", and no reviewed plan showed all of these values"
	o.notes = unreviewed.notes
	return nil, o
}

// shownChanges returns the changes as far as a reviewer has seen them. Otherwise promote --converge --yes would review a wrong guess
// by itself, in production.
func (p reviewedPlan) shownChanges() (shown []changeset.Change) {
	if p.immediate {
		return nil
	}
	for _, c := range p.changes {
		shown = append(shown, c.OnlyShown())
	}
	return shown
}

// needsApproval reports whether no review allows a difference: it loses a resource, or sets a value that plans hide.
func (r *Reviewer) needsApproval(difference changeset.Resource) bool {
	return difference.Action.Destructive() || !difference.ShowsValues(r.redact)
}

// describeDifferences returns one line for each difference.
func (r *Reviewer) describeDifferences(differences []changeset.Resource) (lines []string) {
	const shown = 10
	for _, d := range differences {
		line := d.Change(r.redact).String()
		if d.Action == changeset.Update {
			line += ": " + wording.Some(d.Attributes(r.redact), shown)
		}
		lines = append(lines, line)
	}
	return lines
}

// forWithdrawal rewords the objection to the teardown of an unadopted Unit, and adds the remedy that keeps its resources.
func (o objection) forWithdrawal(environment string, u *observed.Unit) objection {
	o.summary = "the Unit is marked as existing and gitopsctr has never deployed it, but " + o.summary
	o.lines = append(o.lines,
		fmt.Sprintf("To keep them: gitopsctr delete unit --environment %s --name %s --uid %s --keep-resources", environment, u.Name, u.Metadata.UID),
		"Or "+report.KeepInForm+".")
	return o
}
