package review

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Earlier releases also redacted names that a provider or a Secret marks as sensitive (driver.NameRule), so their records have addresses
// such as aws_dynamodb_table.***, and their codes are hashes of those. Each of Reviewer.earlier redacts the real plan as one of them did.
// It therefore accepts what that release accepted, and never takes the asterisks for a wildcard.

// differences compares a plan with the reviewed changes of any release.
func (r *Reviewer) differences(plan []changeset.Resource, reviewed []changeset.Change) []changeset.Difference {
	var redactors []changeset.Redactor
	for _, earlier := range r.earlier {
		redactors = append(redactors, earlier.redact)
	}
	return changeset.Compare(plan, reviewed, r.redact, redactors...)
}

// acceptedEarlier returns the given code with which an earlier release would have applied a plan, or "".
func (r *Reviewer) acceptedEarlier(ctx context.Context, s Subject, p driver.Proposal) (string, error) {
	if !s.namedIn(r.policy.Approvals) {
		return "", nil
	}
	for _, earlier := range r.earlier {
		found, err := earlier.examine(ctx, s, p)
		if err != nil {
			return "", err
		}
		if len(found.objections) == 0 {
			continue
		}
		if code, err := earlier.accepted(ctx, s, p, found.objections, r.policy.Approvals); code != "" || err != nil {
			return code, err
		}
	}
	return "", nil
}

// foreseeEarlier prepares authorOf for a Unit that has been given a code.
func (r *Reviewer) foreseeEarlier(ctx context.Context, s Subject, p driver.Proposal, promotion Promotion) error {
	if !s.namedIn(promotion.Approvals) {
		return nil
	}
	for _, earlier := range r.earlier {
		earlier.Add(s, p)
		if err := earlier.Foresee(ctx, s, p, promotion); err != nil {
			return err
		}
	}
	return nil
}

// authorOf returns the Reviewer that writes a Unit's record and planned code. If a promotion is planned again with the code of an earlier
// release, the record keeps that release's form, because the deployment computes the code from it.
func (r *Reviewer) authorOf(name string) *Reviewer {
	isGiven := func(by *Reviewer) bool {
		code, err := by.foreseenCode(name) // PlannedCodes reports the error
		return err == nil && slices.Contains(r.foreseen[name].given, code)
	}
	if i := slices.IndexFunc(r.earlier, isGiven); i >= 0 && !isGiven(r) {
		return r.earlier[i]
	}
	return r
}
