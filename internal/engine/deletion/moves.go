package deletion

import (
	"cmp"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkNotMoving refuses to mark a Unit or Stack that a document of the worktree takes over with movedFrom.
func (op *Operation) checkNotMoving(view *environment.View, r Request) error {
	kind := cmp.Or(r.Kind, "Unit")
	heir := undeclared.NewPendingMoves(op.Environments.Work, view.Scope, view.State, nil).NewName(kind, r.Name)
	if heir == "" {
		return nil
	}
	return fmt.Errorf("cannot delete %s %s: %s takes over its resources with movedFrom; "+
		"deploy or promote that rename to %s, or remove movedFrom if they are to be destroyed", kind, r.Name, heir, view.Environment)
}
