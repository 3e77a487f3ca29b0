package rollback

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// checkMovedObjects refuses to restore only the receiver of an object that has moved between external manifests. A driver keeps such an
// object, but another controller prunes it. Restoring the giver also takes back its other changes, so the user decides.
func (r *Restoration) checkMovedObjects() error {
	if !r.partial() {
		return nil
	}
	restoring := func(name string) desired.Transition {
		return desired.Transition{Before: desired.DocumentIn(r.states.current, name), After: desired.DocumentIn(r.states.historic, name)}
	}
	var givers, moves []string
	for _, giver := range slices.DeleteFunc(slices.Clone(r.states.historic.Names()), r.units.has) {
		for _, receiver := range r.units {
			if object := desired.MovedObject(restoring(receiver), restoring(giver)); object != "" {
				givers, moves = append(givers, giver), append(moves, object+" has moved from "+giver+" to "+receiver)
			}
		}
	}
	if len(givers) == 0 {
		return nil
	}
	together := remedy.Remedy{Operation: remedy.Rollback, Environment: r.environment,
		Revision: report.Abbreviate(r.states.target.Revision()), Reason: r.reason, Converges: true}
	isDeleted := func(name string) bool { return isGone(r.states.current.Unit(name)) }
	if !slices.ContainsFunc(givers, isDeleted) { // only a full rollback brings a Unit back
		together.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.requested, givers))))
	}
	return report.Explain("this rollback would publish manifests without an object that ran before the release, so their controller would prune it").
		Quoting(moves...).Offering(together).Err()
}
