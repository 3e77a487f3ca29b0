package review

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Releases up to 81caffd3 also redacted the names that a provider or a Secret marks as sensitive, so their records have addresses such as
// aws_dynamodb_table.***, and their codes are hashes of those. Reviewer.earlier redacts the real plan in the same way. It therefore accepts
// what those releases accepted, and never takes the asterisks for a wildcard.

// differences compares a plan with the reviewed changes of any release.
func (r *Reviewer) differences(plan []changeset.Resource, reviewed []changeset.Change) []changeset.Difference {
	if r.earlier == nil {
		return changeset.Compare(plan, reviewed, r.redact)
	}
	return changeset.Compare(plan, reviewed, r.redact, r.earlier.redact)
}

// acceptedEarlier returns the given code with which an earlier release would have applied a plan, or "".
func (r *Reviewer) acceptedEarlier(ctx context.Context, s Subject, p driver.Proposal) (string, error) {
	if !s.namedIn(r.policy.Approvals) {
		return "", nil
	}
	found, err := r.earlier.examine(ctx, s, p)
	if err != nil || len(found.objections) == 0 {
		return "", err
	}
	return r.earlier.accepted(ctx, s, p, found.objections, r.policy.Approvals)
}

// foreseeEarlier prepares authorOf for a Unit that has been given a code.
func (r *Reviewer) foreseeEarlier(ctx context.Context, s Subject, p driver.Proposal, promotion Promotion) error {
	if r.earlier == nil || !s.namedIn(promotion.Approvals) {
		return nil
	}
	r.earlier.Add(s, p)
	return r.earlier.Foresee(ctx, s, p, promotion)
}

// authorOf returns the Reviewer that writes a Unit's record and planned code. If a promotion is planned again with the code of an earlier
// release, the record keeps that release's form, because the deployment computes the code from it.
func (r *Reviewer) authorOf(name string) *Reviewer {
	isGiven := func(by *Reviewer) bool {
		code, err := by.foreseenCode(name) // PlannedCodes reports the error
		return err == nil && slices.Contains(r.foreseen[name].given, code)
	}
	if !isGiven(r) && isGiven(r.earlier) {
		return r.earlier
	}
	return r
}
