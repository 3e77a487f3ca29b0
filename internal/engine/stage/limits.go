package stage

import (
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
)

// Limits restrict the converge of one environment. The zero value limits nothing.
type Limits struct {
	CheckResult
	// Unattended is set for a push or the schedule, which finish no promotion.
	Unattended bool
	// Approval is set for a converge with approval codes.
	Approval *Approval
}

// Restrict applies the limits to a converge. Its engine must also read the Receipts of Producers.
func (l Limits) Restrict(r *converge.Request) {
	r.LeaveOut = l.LeaveOut
	if l.Unattended {
		r.ResumeScope = workset.Finishing()
	}
	if l.Approval == nil {
		return
	}
	r.SourceRevision = l.Approval.Commit
	r.Revision = l.Approval.Commit
	if l.Approval.Commit == "" {
		r.Authored = false
		r.Files = nil
	}
	if len(r.Units)+len(r.Stacks) == 0 { // the operator's selection takes precedence
		r.Units = l.Approval.Units
		r.ResumeScope = workset.Finishing().Approving(l.Approval.Approved)
	}
	r.WithoutDependencies = true
}

// objections returns the findings that forbid a converge whose work has a state.
func (l Limits) objections(state State) []Finding {
	// Withdrawn services that are left out do not stop the others, but there may be no others.
	if len(l.Stale) == 0 && state != Pending {
		return l.Withdrawn
	}
	return l.Stale
}

// Warnings describes the consumers that an approval does not deploy.
func (l Limits) Warnings() (warnings []string) {
	if l.Approval == nil {
		return nil
	}
	for _, f := range l.Approval.Skipped {
		warnings = append(warnings, f.Unit+" keeps its document and its old values: "+f.Reason)
	}
	return warnings
}
