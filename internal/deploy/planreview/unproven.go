package planreview

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// unproven returns an objection if the plan deploys, for the first time, content that the source of a promotion has not run.
func (r *Reviewer) unproven(ctx context.Context, s Subject, p driver.Proposal) (*objection, error) {
	if !r.policy.Proven || s.Rollback || s.tearsDown() {
		return nil, nil
	}
	if len(p.Resources) == 0 && p.Incomparable == "" {
		return nil, nil // the plan changes nothing
	}
	now, err := r.finder.promotedAt(ctx, s.DesiredRevision, s.Unit.Name)
	if err != nil || now.Unproven == "" {
		return nil, err
	}
	if s.Receipt != nil {
		then, err := r.finder.promotedAt(ctx, s.Receipt.DesiredRevision, s.Unit.Name)
		if err != nil || then.Unproven == now.Unproven {
			return nil, err
		}
	}
	return &objection{summary: "the promotion brings unproven files (promote: proven)", lines: []string{now.Unproven}, changes: r.changesOf(p)}, nil
}
