package review

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Adopts reports whether the plan is for the first deployment of a Unit whose resources exist already (docs/spec/adoption.md). Such a
// plan must be empty, reviewed or approved under any policy: its changes usually mean that the Unit differs from the job it replaces.
func (s Subject) Adopts() bool {
	return s.Unit.Metadata.Existing() && s.Unit.Metadata.Deletion == nil && s.Receipt == nil
}

// ApprovesAdoption reports whether one of the approval codes names a Unit of state that adopts existing resources. Such a
// code is compared with that Unit's plan even if the policy takes no approvals.
func (p Policy) ApprovesAdoption(state *observed.State) (bool, error) {
	for _, code := range p.Approvals {
		name, _, _ := strings.Cut(code, ":")
		u := state.Unit(name)
		if u == nil {
			continue
		}
		receipt, err := state.LastReceipt(name)
		if err != nil {
			return false, err
		}
		if (Subject{Unit: u, Receipt: receipt}).Adopts() {
			return true, nil
		}
	}
	return false, nil
}

const (
	adoptionCauses = "Compare its workspace, backend settings and variables with those of the job that deployed it before."
	adoptionRemedy = "If it is a new Unit, remove spec.existing from its document."
)

// AdoptionWarning is for the preview of a plan that has changes although its Subject adopts resources.
const AdoptionWarning = "This Unit is marked as existing, but its plan has changes. Its first deployment will be blocked " +
	"unless they are reviewed or approved.\n" + adoptionCauses + " " + adoptionRemedy

// forAdoption rewords an objection to unreviewed changes for a Unit that adopts resources, and adds the usual causes and the remedy.
func (o objection) forAdoption() objection {
	o.summary = "the Unit is marked as existing, but " + o.summary
	o.lines = append(o.lines, adoptionCauses, adoptionRemedy)
	return o
}
