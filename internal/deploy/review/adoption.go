package review

import (
	"fmt"
	"strings"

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

const (
	adoptionCauses = "Compare its workspace, backend settings and variables with those of the job that deployed it before."
	adoptionRemedy = "If it is a new Unit, remove spec.existing from its document."
)

// These warnings are for the preview of a plan whose Subject adopts resources.
const (
	// AdoptionWarning is for a plan with changes.
	AdoptionWarning = "This Unit is marked as existing, but its plan has changes. Its first deployment will be blocked " +
		"unless they are reviewed or approved.\n" + adoptionCauses + " " + adoptionRemedy
	// MergeAdoptsWarning replaces AdoptionWarning in a pull request whose plan is that review.
	MergeAdoptsWarning = "This Unit is marked as existing, but its plan has changes. Merging applies them.\n" + adoptionCauses
	// EmptyStateWarning is for a plan that starts from an empty state.
	EmptyStateWarning = "This Unit is marked as existing, but its state is empty, so it would create every resource again. " +
		"Its first deployment will be blocked unless it is approved.\n" + adoptionCauses + " " + adoptionRemedy
)

// emptyState returns the objection to an adoption that finds no resources. No review overrides it: in the pull request that adds a Unit,
// a plan that creates everything looks normal.
func (r *Reviewer) emptyState(p driver.Proposal) objection {
	o := objection{summary: "its state is empty, so it would create every resource again", changes: r.changesOf(p)}
	for _, c := range o.changes {
		o.lines = append(o.lines, c.String())
	}
	return o.forAdoption()
}

// forWithdrawal rewords the objection to the teardown of an unadopted Unit, and adds the remedy that keeps its resources.
func (o objection) forWithdrawal(environment string, u *observed.Unit) objection {
	o.summary = "the Unit is marked as existing and gitopsctr has never deployed it, but " + o.summary
	o.lines = append(o.lines,
		fmt.Sprintf("To keep them: gitopsctr delete unit --environment %s --name %s --uid %s --keep-resources", environment, u.Name, u.Metadata.UID),
		"Or "+report.KeepInForm+".")
	return o
}

// forAdoption rewords an objection to unreviewed changes for a Unit that adopts resources, and adds the usual causes and the remedy.
func (o objection) forAdoption() objection {
	o.summary = "the Unit is marked as existing, but " + o.summary
	o.lines = append(o.lines, adoptionCauses, adoptionRemedy)
	return o
}
