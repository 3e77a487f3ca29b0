package registry

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Retain is the teardown of a Unit that publishes to registries. It deletes nothing, because other environments and rollbacks may
// still use the digests. artifacts is a plural noun for the log.
func Retain(u driver.Unit, artifacts string) (*document.Node, error) {
	if _, err := fmt.Fprintf(u.Log, "RETAIN  the %s of %s stay in their registries\n", artifacts, u.QualifiedName); err != nil {
		return nil, &driver.Error{Op: "write the log", Err: err}
	}
	return document.NewMap(document.NewField("artifactsRetained", document.NewBool(true))), nil
}
