package stage

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A stage leaves out whole services, as the earlier stage and its own environment group them. Either may lack a declaration. The advice
// has no selection to deploy, because that would bypass the order of the stages.

// adviseOfHold explains a left-out change whose counterpart only shares a producer with the frozen Units of the earlier stage.
func (c *check) adviseOfHold(ch change, u heldUnit) {
	for i, service := range c.verdict.LeaveOut {
		if service.Separation == "" && slices.Contains(service.Units, ch.name) {
			spread := environment.Spread{Causes: u.in.view.Origins().Frozen(), Affected: []string{u.name}}
			c.verdict.LeaveOut[i].Separation = u.in.view.Separation(u.graph, spread)
		}
	}
}

// adviseOfStopped explains the left-out changes that only share a producer with stopped ones.
func (c *check) adviseOfStopped(own *release, changes []change) {
	for i, service := range c.verdict.LeaveOut {
		if service.Separation != "" {
			continue
		}
		spread := environment.Spread{Causes: c.stopped}
		for _, ch := range changes {
			if slices.Contains(service.Units, ch.name) {
				spread.Affected = append(spread.Affected, ch.name)
			}
		}
		c.verdict.LeaveOut[i].Separation = c.own.view.Separation(own.graph, spread)
	}
}
