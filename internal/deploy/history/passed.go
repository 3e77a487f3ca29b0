package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Passed reports whether a matching version of a Unit was ever clean together with its consumers, apart from those in other Stacks
// and other declared services.
func (h *History) Passed(ctx context.Context, unit string, matches func(Version) bool) (bool, error) {
	group := slices.DeleteFunc(h.Graph().Deployment([]string{unit}), func(name string) bool {
		return h.state.ServiceUnits.Assigned(name) && h.state.ServiceUnits.Separates(name, unit)
	})
	if matches(h.Current(unit)) && allClean(h.state, group) {
		return true, nil
	}
	versions, err := h.versionsOf(ctx, unit)
	if err != nil {
		return false, err
	}
	byBlob := map[string]Version{}
	for _, v := range versions {
		if v.onlyPublished() && matches(v) {
			return true, nil // its publication is all that can be known
		}
		byBlob[v.blob] = v
	}
	commits, err := h.changing(ctx, h.state.Observed, group...)
	if err != nil {
		return false, err
	}
	for _, at := range commits {
		receipt, _ := environment.ReceiptIn(at, unit) // an invalid one proves nothing
		if receipt == nil || !byBlob[receipt.UnitBlob].Exists() || !matches(byBlob[receipt.UnitBlob]) {
			continue
		}
		if clean, err := h.cleanAt(ctx, at, unit, group); clean || err != nil {
			return clean, err
		}
	}
	return false, nil
}

// cleanAt reports whether a Unit and its group were clean at an observed commit, for a desired commit that one of them was deployed from.
func (h *History) cleanAt(ctx context.Context, at *gitstate.Snapshot, unit string, group []string) (bool, error) {
	var revisions []string
	for _, name := range group {
		if receipt, _ := environment.ReceiptIn(at, name); receipt != nil && receipt.DesiredRevision != "" {
			revisions = append(revisions, receipt.DesiredRevision)
		}
	}
	for _, revision := range lists.Union(revisions) {
		documents, err := h.store.SourceSnapshot(ctx, revision)
		if err != nil {
			return false, err
		}
		state, err := h.load(observed.PlaneOf(h.state.Desired.Ref, documents), at)
		if err == nil && state.Unit(unit) != nil && allClean(state, group) {
			return true, nil
		}
	}
	return false, nil
}

// allClean reports whether those of the Units that a state has or awaits are deployed.
func allClean(state *observed.State, units []string) bool {
	return !slices.ContainsFunc(units, func(name string) bool {
		u := state.Unit(name)
		if u == nil || u.Metadata.Deletion != nil {
			return state.Blocks[name] != ""
		}
		cause, err := CleanOrPublished.lacking(state, name)
		return err != nil || cause != ""
	})
}
