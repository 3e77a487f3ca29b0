package workset

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// CleanReaders returns the clean Units that new values of some producers can reach, directly or through each other, sorted. They have no
// release to deploy, so a run that selects them gives them only those values. Units whose documents were removed get none.
func CleanReaders(ctx context.Context, environments *environment.Repository, view *environment.View, producers []string) []string {
	removals := undeclared.Find(ctx, environments, view, nil)
	reached, seen := slices.Clone(producers), map[string]bool{}
	for _, name := range producers {
		seen[name] = true
	}
	for i := 0; i < len(reached); i++ {
		for _, name := range view.State.Consumers(reached[i]) {
			if !seen[name] && IsClean(view.State, name) && !removals.Has(ctx, name) {
				reached = append(reached, name)
			}
			seen[name] = true
		}
	}
	return sorted(reached[len(producers):])
}

// IsClean reports whether a Unit is deployed with its current inputs, or published with them for another controller.
func IsClean(state *observed.State, name string) bool {
	status, _ := state.Status(name) // the Unit's own runs report an unreadable record
	return status.Condition == observed.Clean || status.Condition == observed.Materialized
}

// OutdatedReaders returns the consumers of some producers that a converge would give new values, sorted.
func OutdatedReaders(ctx context.Context, environments *environment.Repository, view *environment.View, producers []string) (units []string) {
	for _, producer := range producers {
		units = lists.AppendNew(units, view.State.Consumers(producer)...)
	}
	removals := undeclared.Find(ctx, environments, view, nil)
	return slices.DeleteFunc(sorted(units), func(name string) bool {
		status, _ := view.State.Status(name) // the Unit's own runs report an unreadable record
		attempt, _ := view.State.Attempt(name)
		hasNewDocument := status.Condition == observed.Ready && attempt == nil
		hasWork := status.Outdated || hasNewDocument
		return !hasWork || removals.Has(ctx, name)
	})
}
