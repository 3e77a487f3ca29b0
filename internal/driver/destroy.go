package driver

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A ConditionalDestroyer tears down only those Units whose deletion policy allows it.
type ConditionalDestroyer interface {
	Destroys(spec *document.Node) bool
}

// Destroys reports whether a driver can finish the deletion of a Unit.
func (r Registry) Destroys(kind string, spec *document.Node) bool {
	if conditional, ok := r[kind].(ConditionalDestroyer); ok {
		return conditional.Destroys(spec)
	}
	_, ok := r[kind].(Destroyer)
	return ok
}

// ErrPostponed marks the error of a Destroy that changed nothing and must wait until no Peer is Waiting.
var ErrPostponed = errors.New("the teardown is postponed")
