package changegate

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// try replays one operation. It describes the candidate if that operation produces it, and returns "" otherwise.
func (r *replay) try(ctx context.Context, operation publish.Operation) (string, error) {
	switch operation {
	case publish.Apply:
		return r.apply(ctx)
	case publish.StackProgress:
		return r.progress(ctx)
	case publish.Promote:
		return r.promotion(ctx)
	case publish.RollBack:
		return r.rollback(ctx)
	case publish.Delete:
		if made, err := r.eachResource(ctx, "the deletion of", r.mark); err != nil || made != "" {
			return made, err
		}
		return r.markAll(ctx)
	case publish.Orphan:
		return r.eachResource(ctx, "the removal, without teardown, of", r.orphan)
	case publish.CancelDeletion:
		return r.eachResource(ctx, "the cancellation of the deletion of", r.cancel)
	case publish.RecoverOpaque:
		return r.eachResource(ctx, "the recovery of", r.recoverOpaque)
	case publish.ResolveOpaque:
		return r.eachResource(ctx, "the resolution of", r.resolveOpaque)
	}
	return "", fmt.Errorf("cannot replay the operation %q", operation)
}

// promotion tries the promotion that the candidate records.
func (r *replay) promotion(ctx context.Context) (string, error) {
	recorded, err := origin.RecordsAt(r.head).Last()
	if recorded == nil || err != nil {
		return "", err
	}
	policy, err := r.view.Rules.Policy()
	if err != nil {
		return "", err
	}
	try := r.promotesHead
	if policy.Proven() || origin.RecordsAt(r.head).Proven() {
		try = r.promotesProven
	}
	if ok, err := try(ctx, recorded); err != nil || !ok {
		return "", err
	}
	return "the promotion of " + recorded.Environment + " to " + r.scope.Environment, nil
}

// promotesHead reports whether a promotion without `promote: proven` reproduces the candidate. The record does not
// say which documents the promotion was given, so the likely selections are tried.
func (r *replay) promotesHead(ctx context.Context, recorded *resource.Promotion) (bool, error) {
	isHotfix := origin.RecordsAt(r.head).HotfixesID() != r.view.Promotions().HotfixesID()
	scope, purpose, err := r.op.Promote.Recorded(ctx, r.scope.Environment, recorded, isHotfix)
	if err != nil {
		return false, r.recordFailure(ctx, "promote", err)
	}
	return r.builds(ctx, scope, recorded.SpecificationRevision, purpose)
}

// promotesProven reports whether a proven promotion with the recorded selection reproduces the candidate. It does not
// trust the recorded commits of the Units, and chooses them again.
func (r *replay) promotesProven(ctx context.Context, recorded *resource.Promotion) (bool, error) {
	record, err := origin.RecordsAt(r.head).Promoted()
	if record == nil {
		return false, r.recordFailure(ctx, "promote", cmp.Or(err, errors.New("the candidate was not made under promote: proven; promote again")))
	}
	for _, variant := range promote.VariantsOf(record.Selection) {
		if ok, err := r.repeatsProven(ctx, recorded, record.Selection, variant); ok || err != nil {
			return ok, err
		}
	}
	return false, nil
}

// repeatsProven replays a proven promotion once and reports whether it reproduces the candidate.
func (r *replay) repeatsProven(ctx context.Context, recorded *resource.Promotion, selection resource.PromotionSelection,
	variant promote.Variant) (bool, error) {
	covers := apply.CoversStep
	if r.approval != nil {
		covers = apply.CoversChain
	}
	a, err := r.op.Promote.RecordedProven(ctx, r.view, recorded, selection, covers, variant)
	if err != nil {
		return false, r.recordFailure(ctx, "promote", err)
	}
	candidate, err := a.Candidate(ctx, r.view)
	if err != nil {
		return false, r.recordFailure(ctx, "promote", err)
	}
	if ok, err := r.reproduces(ctx, candidate.Edits()); ok || err != nil {
		return ok, err
	}
	return false, r.recordFailure(ctx, "promote", errors.New("the recorded promotion now has another result, as after an upgrade: promote again"))
}

// progress replays a run without documents, which gives the waiting Units of desired Stacks their new values. The run may
// have been limited to a partition.
func (r *replay) progress(ctx context.Context) (string, error) {
	for _, partition := range append([]string{""}, r.partitions()...) {
		a, err := r.op.Apply.WithoutDocuments(ctx, r.scope, r.view, apply.Request{Target: r.scope.Target, Partition: partition})
		if a == nil || err != nil {
			return "", err
		}
		candidate, err := a.Candidate(ctx, r.view)
		if err != nil {
			return "", r.recordFailure(ctx, "progress of Stacks", err)
		}
		if ok, err := r.reproduces(ctx, candidate.Edits()); err != nil || ok {
			return "the progress of its Stacks", err
		}
	}
	return "", nil
}
