package runner

import (
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// rolloutRules returns the rules by which the driver of a task judges pods.
func (w *Session) rolloutRules(t Task) driver.RolloutRules {
	state := t.view.State
	isLaterCommand := func(name string) bool {
		other := state.Unit(name)
		runsScript := other != nil && other.Metadata.Deletion == nil && w.executor.Drivers.Capabilities(other.Kind).RunsFiles
		return runsScript && slices.ContainsFunc(selection.Desired(state, name).Producers, func(producer string) bool {
			return state.PresentName(producer) == t.Unit.Name
		})
	}
	return driver.RolloutRules{Policy: w.execution.Rollout, PublicLog: w.executor.PublicLog,
		CommandFollows: sync.OnceValue(func() bool { return slices.ContainsFunc(state.Names(), isLaterCommand) })}
}
