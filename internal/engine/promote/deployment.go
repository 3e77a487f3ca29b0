package promote

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// affected returns the Units to plan and deploy after a promotion with a selection: the named and the changed Units, and their
// consumers. A producer that the promotion only included does not bring in its other consumers, so their failures do not fail the
// promotion. After a full promotion it returns nil, which means all.
func (t *target) affected(r Request, after *environment.View, c *desired.Candidate) []string {
	named := t.op.selection(r)
	if !named.Limited() {
		return nil
	}
	known := slices.Concat(after.State.Names(), after.State.Blocks.Units())
	units := slices.Concat(selection.Named(known, named.Units, named.Stacks), c.ChangedUnits())
	// A repeated promotion changes nothing, but must finish the work of the first one.
	units = append(units, t.op.Apply.Runner.Review.ApprovedUnits()...)
	for _, name := range t.release.Names() {
		status, err := after.State.Status(name)
		settled := status.Condition == observed.Clean || status.Condition == observed.Materialized
		if err != nil || !settled { // the converge reports the error
			units = append(units, name)
		}
	}
	units = slices.DeleteFunc(units, func(name string) bool { return after.State.Unit(name) == nil && after.State.Blocks[name] == "" })
	if len(units) == 0 { // the named Units are only proposed, and an empty list would mean all
		return slices.Concat(named.Units, named.Stacks)
	}
	return selection.OfState(after.State).Deployment(units)
}
