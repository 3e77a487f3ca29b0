package planreview

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// promotionPlans returns the Unit's reviewed plans that can come from a promotion: the published ones, and those in plan files.
func (f *planFinder) promotionPlans(ctx context.Context, s Subject) (plans []reviewedPlan, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	start, versions, err := f.beforeDeferral(ctx, s)
	if err != nil {
		return nil, err
	}
	collect := func(plan reviewedPlan, problem error) bool {
		if problem == nil {
			plans = append(plans, plan)
		}
		return true
	}
	f.fromFiles(s, versions, collect)
	if s.DesiredRevision != "" { // the first promotion is planned without a desired branch
		_, err = f.fromPromotions(ctx, start, versions, collect)
	}
	return plans, err
}

// fromPromotions yields the plans that were published with promotions since the Unit's last deployment. A plan counts only
// if it was made while one of the given versions of the Unit was deployed. It reports whether the search should continue.
func (f *planFinder) fromPromotions(ctx context.Context, s Subject, versions []string, yield func(reviewedPlan, error) bool) (bool, error) {
	read := f.store.History.Reader(ctx, s.DesiredRevision)
	commit, err := read(s.DesiredRevision)
	if err != nil {
		return true, err
	}
	for n := 0; n < maxCommits && origin.RecordsAt(commit).PlanID() != ""; {
		if commit.BlobID(s.Unit.Path) != s.Unit.Blob { // later releases of other services do not count
			n++
		}
		if s.Receipt != nil && commit.Revision() == s.Receipt.DesiredRevision {
			break
		}
		parent := gitstate.EmptySnapshot()
		if len(commit.Parents()) > 0 {
			if parent, err = read(commit.Parents()[0]); err != nil {
				return true, err
			}
		}
		if origin.RecordsAt(parent).PlanID() != origin.RecordsAt(commit).PlanID() { // this commit published a plan
			record, err := f.promotionPlan(commit)
			if err != nil {
				return false, err
			}
			unit, planned := s.planIn(record)
			plan := reviewedPlan{Unit: unit, source: "the plan of the promotion", immediate: record.Immediate}
			if planned && slices.Contains(versions, unit.Deployed) && !yield(plan, nil) {
				return false, nil
			}
		}
		commit = parent
	}
	return true, nil
}

// promotionPlan returns the plan record of a desired commit, which it decodes once for all Units.
func (f *planFinder) promotionPlan(commit *gitstate.Snapshot) (*changeset.Record, error) {
	if known := f.promotions[commit.Revision()]; known != nil {
		return known, nil
	}
	plan, err := origin.RecordsAt(commit).Plan()
	f.promotions[commit.Revision()] = plan
	return plan, err
}

// promotedAt returns a Unit's last promotion as of a desired commit.
func (f *planFinder) promotedAt(ctx context.Context, revision, unit string) (promotionrecord.Unit, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	commit, err := f.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return promotionrecord.Unit{}, err
	}
	blob := origin.RecordsAt(commit).PromotedID()
	if f.promoted[blob] == nil {
		f.promoted[blob], err = origin.RecordsAt(commit).Promoted()
	}
	return f.promoted[blob].Unit(unit), err
}
