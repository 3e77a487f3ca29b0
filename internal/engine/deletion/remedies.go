package deletion

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// DropRemedy returns the operation that removes a desired Unit which was never deployed. It returns nil for any other Unit, and for one that
// a Stack or a consumer needs. External delivery leaves no Receipt, so such a Unit counts as deployed.
//
// The operation destroys nothing, in case the Unit has been deployed by the time it is run.
func DropRemedy(view *environment.View, unit string) []remedy.Remedy {
	metadata := view.State.Unit(unit).Metadata
	receipt, err := view.State.LastReceipt(unit)
	needed := metadata.Owner != nil || len(finalizer.Blockers(view.State, unit)) > 0
	mayBeDeployed := err != nil || receipt != nil || view.State.Unit(unit).DeliveredExternally()
	if mayBeDeployed || needed {
		return nil
	}
	return []remedy.Remedy{Request{Kind: "Unit", Name: unit, UID: metadata.UID}.remedy(view, remedy.StopManaging)}
}

// remedy returns an operation on the request's resource.
func (r Request) remedy(view *environment.View, op remedy.Operation) remedy.Remedy {
	return remedy.Remedy{Operation: op, Environment: view.Environment, Kind: strings.ToLower(r.Kind), Name: r.Name, UID: r.UID}
}
