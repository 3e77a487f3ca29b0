package rollback

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// checkMovedObjects refuses to restore only the receiver of an object that has moved between external manifests. A driver keeps such an
// object, but another controller prunes it. Restoring the giver also takes back its other changes, so the user decides.
func (b *Builder) checkMovedObjects() error {
	if !b.request.limited() {
		return nil
	}
	restoring := func(name string) desired.Transition {
		return desired.Transition{Before: desired.DocumentIn(b.current, name), After: desired.DocumentIn(b.historic, name)}
	}
	var givers, moves []string
	for _, giver := range slices.DeleteFunc(slices.Clone(b.historic.Names()), b.restores) {
		for _, receiver := range b.materialized {
			if object := desired.MovedObject(restoring(receiver), restoring(giver)); object != "" {
				givers, moves = append(givers, giver), append(moves, object+" has moved from "+giver+" to "+receiver)
			}
		}
	}
	if len(givers) == 0 {
		return nil
	}
	together := remedy.Remedy{Operation: remedy.Rollback, Environment: b.scope.Environment, Revision: report.Abbreviate(b.Target.Revision()),
		Reason: b.request.Reason, Converges: true}
	isDeleted := func(name string) bool {
		return b.current.Unit(name) == nil || b.current.Unit(name).Metadata.Deletion != nil
	}
	if !slices.ContainsFunc(givers, isDeleted) { // only a full rollback brings a Unit back
		together.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(b.request.Units, givers))))
	}
	return report.Explain("this rollback would publish manifests without an object that ran before the release, so their controller would prune it").
		Quoting(moves...).Offering(together).Err()
}
