package deletion

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// CancelCommand returns the command that cancels the deletion of a desired Unit, or of the Stack with which it is deleted. It returns ""
// if there is no such deletion, or if it is too late.
func CancelCommand(view *environment.View, unit string) string {
	metadata := view.State.Unit(unit).Metadata
	if metadata.Deletion == nil {
		return ""
	}
	requests := []Request{{Kind: "Unit", Name: unit, UID: metadata.UID}}
	if owner := metadata.Owner; owner != nil {
		requests = append(requests, Request{Kind: owner.Kind, Name: owner.Name, UID: owner.UID})
	}
	for _, r := range requests {
		if c, err := CancelChange(view, r); err == nil && len(c.Edits) > 0 {
			return r.command(view, "--cancel")
		}
	}
	return ""
}

// DropCommand returns the command that removes a desired Unit which was never deployed. It returns "" for any other Unit, and for one that
// a Stack or a consumer needs. The command destroys nothing, in case the Unit has been deployed by the time it is run.
func DropCommand(view *environment.View, unit string) string {
	metadata := view.State.Unit(unit).Metadata
	receipt, err := view.State.LastReceipt(unit)
	needed := metadata.Owner != nil || len(teardown.Blockers(view.State, unit)) > 0
	if err != nil || receipt != nil || needed {
		return ""
	}
	return Request{Kind: "Unit", Name: unit, UID: metadata.UID}.command(view, "--keep-resources")
}

func (r Request) command(view *environment.View, flag string) string {
	return fmt.Sprintf("gitopsctr delete %s %s -e %s --uid %s %s", strings.ToLower(r.Kind), r.Name, view.Environment, r.UID, flag)
}
