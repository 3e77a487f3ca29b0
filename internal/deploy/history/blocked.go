package history

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// A BlockedHotfix is unproven content that a Unit has on the desired branch, and has not run because nobody has approved it.
type BlockedHotfix struct {
	// Commits are the hotfixes that the Unit has been given since, newest first. There are several if one was built on another.
	Commits []string
	// Before is the last state without them.
	Before *State
}

// BlockedHotfix returns the blocked hotfix of a Unit, or nil. A Unit that was never deployed has none, because there is no other version
// that it could be said to run.
func (h *History) BlockedHotfix(ctx context.Context, unit string) (*BlockedHotfix, error) {
	head, err := h.store.SourceSnapshot(ctx, h.state.Desired.Revision)
	if err != nil || h.unprovenAt(head, unit) == "" {
		return nil, err
	}
	deployed, err := h.deployedFrom(ctx, unit)
	if deployed == nil || h.unprovenAt(deployed, unit) == h.unprovenAt(head, unit) {
		return nil, err
	}
	blocked := &BlockedHotfix{}
	err = h.Walk(head, Scope{unit}, nil).Each(ctx, func(at *State) (more bool, err error) {
		if h.unprovenAt(at.Commit, unit) == h.unprovenAt(deployed, unit) {
			blocked.Before = at
			return false, nil
		}
		if commit := at.hotfixOf(unit); commit != "" && !slices.Contains(blocked.Commits, commit) {
			blocked.Commits = append(blocked.Commits, commit)
		}
		return true, nil
	})
	if err != nil || blocked.Before == nil || len(blocked.Commits) == 0 {
		return nil, err
	}
	return blocked, nil
}

// Untouched reports whether no run may have changed a deployed Unit since a state.
func (h *History) Untouched(ctx context.Context, unit string, since *State) (bool, error) {
	deployed, err := h.deployedFrom(ctx, unit)
	if deployed == nil {
		return false, err
	}
	return h.store.History.IsAncestor(ctx, deployed.Revision(), since.Commit.Revision())
}

// deployedFrom returns the desired commit of a Unit's Receipt. It returns nil if there is none, or if a later run may have changed the Unit.
func (h *History) deployedFrom(ctx context.Context, unit string) (*gitstate.Snapshot, error) {
	receipt, _ := h.state.Receipt(unit) // the Unit's status reports invalid records
	attempt, invalid := h.state.Attempt(unit)
	mayHaveChanged := invalid != nil || attempt.Invalidates()
	if receipt == nil || receipt.DesiredRevision == "" || mayHaveChanged {
		return nil, nil
	}
	commit, err := h.store.SourceSnapshot(ctx, receipt.DesiredRevision)
	if errors.Is(err, gitstate.ErrNoCommit) {
		return nil, nil
	}
	return commit, err
}

// unprovenAt describes the unproven content of a Unit at a desired commit, or returns "". It decodes each record once.
func (h *History) unprovenAt(commit *gitstate.Snapshot, unit string) string {
	records := origin.RecordsAt(commit)
	record, known := h.promoted[records.PromotedID()]
	if !known {
		record, _ = records.Promoted() // the build reports an invalid record
		h.promoted[records.PromotedID()] = record
	}
	return record.Unit(unit).Unproven
}

// hotfixOf returns the commit of the state's last promotion if that was a hotfix and gave a Unit its files or documents, or else "".
func (s *State) hotfixOf(unit string) string {
	last, _ := origin.RecordsAt(s.Commit).Last()
	record, err := s.Origins.Promotions()
	if last == nil || err != nil || !record.Selection.Hotfix {
		return ""
	}
	if u := record.Unit(unit); u.Revision != last.SpecificationRevision && u.Promotion.SpecificationRevision != last.SpecificationRevision {
		return ""
	}
	return last.SpecificationRevision
}
