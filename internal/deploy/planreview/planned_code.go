package planreview

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The code of a blocked run covers the Unit's desired document, which is unknown while a producer has yet to run. The plan of a promotion
// therefore prints a planned code, which covers the Unit's files and settings, and the recorded changes that need the approval. The
// deployment computes that code from the record, and then compares its real plan with those changes. An edited record has another code.

// plannedIdentity returns the facts besides the changes that a planned code covers. The desired commit of the Receipt keeps the code from
// approving the same release again after a rollback.
func (r *Reviewer) plannedIdentity(ctx context.Context, s Subject) ([]string, error) {
	content, err := s.Content(ctx)
	if err != nil {
		return nil, fmt.Errorf("read its files for the approval code: %w", err)
	}
	if s, _, err = r.finder.beforeDeferral(ctx, s); err != nil {
		return nil, err
	}
	deployedAt := ""
	if s.Receipt != nil {
		deployedAt = s.Receipt.DesiredRevision
	}
	return []string{"promotion", r.scope.Environment, s.Unit.Name, content, s.deployed(), deployedAt}, nil
}

// plannedCode returns the code of a plan that needs an approval.
func (p reviewedPlan) plannedCode(unit string, identity []string) (string, error) {
	var causes []string
	for cause, addresses := range p.NeedsApproval {
		for _, address := range addresses {
			causes = append(causes, fmt.Sprintf("%q %q", cause, address))
		}
	}
	return newCode(unit, identity, p.approvedChanges(), causes)
}

// approvedAddresses returns the addresses that need an approval for any cause.
func (p reviewedPlan) approvedAddresses() map[string]bool {
	approved := map[string]bool{}
	for _, address := range slices.Concat(slices.Collect(maps.Values(p.NeedsApproval))...) {
		approved[address] = true
	}
	return approved
}

// approvedChanges returns the changes of those addresses.
func (p reviewedPlan) approvedChanges() []changeset.Change {
	approved := p.approvedAddresses()
	return slices.DeleteFunc(slices.Clone(p.Changes), func(c changeset.Change) bool { return !approved[c.Address] })
}

// addressesByCause returns changeset.Unit.NeedsApproval for some objections. It redacts the addresses again, because a later plan may have
// revealed a secret.
func (r *Reviewer) addressesByCause(objections []objection) map[changeset.Cause][]string {
	if len(objections) == 0 {
		return nil
	}
	byCause := map[changeset.Cause][]string{}
	for _, o := range objections {
		addresses := byCause[o.cause]
		for _, c := range o.changes {
			addresses = append(addresses, r.redact(c.Address))
		}
		slices.Sort(addresses)
		byCause[o.cause] = slices.Compact(addresses)
	}
	return byCause
}

// covers reports whether the code of a recorded plan overrides the objections to a real one: it has each of their addresses for the same
// cause, and the real plan does no more to them.
func (r *Reviewer) covers(plan reviewedPlan, p driver.Proposal, objections []objection) bool {
	for cause, addresses := range r.addressesByCause(objections) {
		isUnplanned := func(address string) bool { return !slices.Contains(plan.NeedsApproval[cause], address) }
		if len(plan.NeedsApproval[cause]) == 0 || slices.ContainsFunc(addresses, isUnplanned) {
			return false
		}
	}
	approved := plan.approvedAddresses()
	resources := slices.DeleteFunc(slices.Clone(p.Resources), func(c changeset.Resource) bool { return !approved[r.redact(c.Address)] })
	return len(changeset.Compare(resources, plan.approvedChanges(), r.redact)) == 0
}

// acceptedPlannedCode returns the given code that the plan of a promotion has printed and that covers a plan, or "".
func (r *Reviewer) acceptedPlannedCode(ctx context.Context, s Subject, p driver.Proposal, objections []objection, given []string) (string, error) {
	if s.tearsDown() || p.Incomparable != "" {
		return "", nil
	}
	s = r.finder.initial(s)
	plans, err := r.finder.promotionPlans(ctx, s)
	if err != nil {
		return "", fmt.Errorf("read the plans of its promotions: %w", err)
	}
	plans = slices.DeleteFunc(plans, func(plan reviewedPlan) bool { return !r.covers(plan, p, objections) })
	if len(plans) == 0 {
		return "", nil
	}
	identity, err := r.plannedIdentity(ctx, s)
	if err != nil {
		return "", err
	}
	for _, plan := range plans {
		if code, err := plan.plannedCode(s.Unit.Name, identity); err != nil || slices.Contains(given, code) {
			return code, err
		}
	}
	return "", nil
}
