package planreview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Pruning is the guarded loss that new manifests cause, if another controller such as Argo CD deploys them. That controller prunes the
// dropped objects as soon as the manifests are published, so the publication needs the approval, and not a driver's run.
type Pruning struct {
	// Approval has the Unit, the code and the losses.
	Approval report.ApprovalCode
	// Approved is set if the run has the code.
	Approved bool

	kind      string
	proposal  driver.Proposal
	objection objection
	// harm is what the publication does. losses are the guarded addresses, and data those that hold data.
	harm         string
	losses, data []string
}

// Pruning judges the change from the manifests of a published Unit to those that it gets under a name. It returns nil if that needs no
// approval.
//
// The code covers the published manifests and the guarded objects that they lose, but not the new manifests. A plan can so print it,
// although the new manifests have values that are known only after an apply.
func (r *Reviewer) Pruning(published *observed.Unit, name string, p driver.Proposal) (*Pruning, error) {
	l := r.guardedByPolicy(lossOf(p))
	o := l.objection(r.redact, !r.policy.GuardsOnlyData())
	if o == nil {
		return nil, nil
	}
	addresses := l.names(func(address string) string { return address }) // a plan may know other secrets than the deployment
	code, err := newCode(name, []string{"pruning", r.scope.Environment, published.PayloadDigest()}, nil, addresses)
	if err != nil {
		return nil, err
	}
	harm, rule := "deletes data", "destroy: data"
	if !r.policy.GuardsOnlyData() {
		harm, rule = "destroys resources", "destroy: approve, or fail-on: destroy"
	}
	o.summary = fmt.Sprintf("publishing its manifests %s (%s)", harm, rule)
	if !l.data().isEmpty() {
		o.notes = []string{"To keep the data, " + cmp.Or(p.Keeping, "revert the change") + "."}
	}
	return &Pruning{
		Approval: report.ApprovalCode{Code: code, Unit: name, Planned: true, Changes: r.blockedChanges(p, nil)},
		Approved: slices.Contains(r.policy.Approvals, code),
		kind:     published.Kind, proposal: p, objection: *o, harm: harm, losses: l.names(r.redact), data: l.data().names(r.redact),
	}, nil
}

// ForeseePruning is Foresee for a Pruning.
func (r *Reviewer) ForeseePruning(p *Pruning) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.foreseen[p.Approval.Unit] = foresight{approval: p.Approval}
}

// Block returns the result of the Unit whose manifests were not published. Its texts have yet to be redacted.
func (p *Pruning) Block(r report.UnitResult) report.UnitResult {
	r.Kind, r.Action = p.kind, report.Apply
	r.Changes, r.PlanText = p.proposal.WithData(p.proposal.Changes), p.proposal.Text
	r.NeededApproval, r.GuardedData = p.Approval.Code, p.data
	r.Delivery = report.Delivery{}
	err := fmt.Errorf("%w: %s\n%w", ErrBlocked, p.objection, &ApprovalError{Code: p.Approval.Code})
	return r.WithOutcome(report.Blocked, nil).WithError(err)
}

// Warning returns the warning for a plan or a dry run, with the code.
func (p *Pruning) Warning() *report.Explanation {
	return report.Explain("deploying these manifests %s, so it needs an approval", p.harm).Quoting(p.objection.lines...).Quoting(p.objection.notes...).
		Advising("to approve it, use %s, set to `%s`", report.Option("approve"), p.Approval.Code).
		Requiring(report.RequiredApproval{Losses: p.losses, Advice: p.objection.notes})
}

// Warn adds the Warning to the plan of the Unit.
func (p *Pruning) Warn(r *report.UnitResult) {
	r.GuardedData = p.data
	r.AddWarning(p.Warning())
}

// Objection returns the paragraphs that say why the Unit's manifests are refused.
func (p *Pruning) Objection() []string {
	return append([]string{p.Approval.Unit + ": " + p.objection.summary + ": " + strings.Join(p.objection.lines, ", ")}, p.objection.notes...)
}
