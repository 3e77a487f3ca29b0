package planreview

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// In mode Deletions, a merge may destroy or replace only the resources for which a reviewed plan showed that. All other differences are
// warnings, as in mode Warn. Mode Posted requires that only of a Unit that has a reviewed plan.

// checkDeletions returns the part of the objection of compare that blocks a plan in mode Deletions, or nil.
func (r *Reviewer) checkDeletions(ctx context.Context, s Subject, p driver.Proposal, unreviewed *objection) *objection {
	isUnread := func(lost changeset.Resource) bool {
		return !slices.Contains(s.Replace, lost.Address) && unreviewed.lacksAction(lost.Change(r.redact))
	}
	unread := r.deletionsOf(p).only(isUnread)
	if unread.isEmpty() || r.wasRequested(ctx, s) {
		return nil
	}
	if !unreviewed.compared && (r.policy.Mode == Posted || !r.finder.deploysMerge(ctx, s)) {
		unread = loss{resources: unread.resources}.only(mayBeDueToTool)
	}
	o := unread.objection(r.redact, true)
	if o == nil {
		return nil
	}
	o.summary = "the plan destroys or replaces resources that no reviewed plan did"
	if r.policy.Mode == Deletions {
		o.summary += " (reviewedPlan: deletions)"
	}
	advice := r.disposableAdvice(s, unread)
	if i := slices.IndexFunc(unread.resources, mayBeDueToTool); i >= 0 {
		advice = []string{unread.resources[i].OtherVersion}
	}
	o.notes = slices.Concat(unreviewed.notes, advice)
	if p.Incomparable != "" {
		o.notes = append([]string{sentence(unreviewed.summary)}, o.notes...)
	}
	o.answerable = true
	return o
}

// deletionsOf returns the part of a plan's loss that needs a review in mode Deletions. The replacement of a routine type does not: with
// a trigger such as timestamp(), every plan has it. One that may be due to another version of the tool always does.
func (r *Reviewer) deletionsOf(p driver.Proposal) loss {
	return lossOf(p).only(func(lost changeset.Resource) bool {
		isRoutine := lost.Action == changeset.Replace && slices.Contains(resource.RoutineTypes(), lost.Type) && !lost.HoldsData
		return mayBeDueToTool(lost) || (!isRoutine && !slices.Contains(r.policy.Disposable, lost.Type))
	})
}

func mayBeDueToTool(lost changeset.Resource) bool { return lost.OtherVersion != "" }

// lacksAction reports whether the reviewed plans lack the action of a change, and not only some of its values.
func (o objection) lacksAction(c changeset.Change) bool {
	return slices.ContainsFunc(o.differences, func(d changeset.Difference) bool {
		return d.Address == c.Address && d.Action == c.Action && len(d.Unreviewed) == 0
	})
}

// NeedsRecord reports whether the added plans can be deployed only if their Record counts as reviewed.
func (r *Reviewer) NeedsRecord() bool {
	if r.policy.Mode != Deletions {
		return r.policy.Mode == Require
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, planned := range r.planned {
		if !r.deletionsOf(driver.Proposal{Resources: planned.resources}).isEmpty() {
			return true
		}
	}
	return false
}

// wasRequested reports whether a plan is the teardown of a Unit that an operator has marked with the operation delete, or will mark. Other
// marks come from documents: the Unit has left a partition or a Stack, or has changed its kind. An unreadable history proves no request.
func (r *Reviewer) wasRequested(ctx context.Context, s Subject) bool {
	if !s.tearsDown() {
		return false
	}
	messages, err := publish.MessagesOf(ctx, r.store.History, s.DesiredRevision, s.Unit.Path, s.Unit.Blob)
	return err == nil && (len(messages) == 0 || slices.ContainsFunc(messages, publish.IsMark))
}
