package deletion

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// CancelRemedy returns the operation that cancels the deletion of a desired Unit, or of the Stack with which it is deleted. It returns nil
// if there is no such deletion, or if it is too late.
func CancelRemedy(view *environment.View, unit string) []remedy.Remedy {
	u := view.State.Unit(unit)
	if u == nil || u.Metadata.Deletion == nil {
		return nil
	}
	metadata := u.Metadata
	requests := []Request{{Kind: "Unit", Name: unit, UID: metadata.UID}}
	if owner := metadata.Owner; owner != nil {
		requests = append(requests, Request{Kind: owner.Kind, Name: owner.Name, UID: owner.UID})
	}
	for _, r := range requests {
		if c, err := CancelChange(view, r); err == nil && len(c.Edits) > 0 {
			return []remedy.Remedy{r.remedy(view, remedy.CancelDelete)}
		}
	}
	return nil
}

// DropRemedy returns the operation that removes a desired Unit which was never deployed. It returns nil for any other Unit, and for one that
// a Stack or a consumer needs. The operation destroys nothing, in case the Unit has been deployed by the time it is run.
func DropRemedy(view *environment.View, unit string) []remedy.Remedy {
	metadata := view.State.Unit(unit).Metadata
	receipt, err := view.State.LastReceipt(unit)
	needed := metadata.Owner != nil || len(teardown.Blockers(view.State, unit)) > 0
	if err != nil || receipt != nil || needed {
		return nil
	}
	return []remedy.Remedy{Request{Kind: "Unit", Name: unit, UID: metadata.UID}.remedy(view, remedy.StopManaging)}
}

// remedy returns an operation on the request's resource.
func (r Request) remedy(view *environment.View, op remedy.Operation) remedy.Remedy {
	return remedy.Remedy{Operation: op, Environment: view.Environment, Kind: strings.ToLower(r.Kind), Name: r.Name, UID: r.UID}
}
