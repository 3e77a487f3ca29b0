package observed

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// UnitIn returns a Unit of a desired tree without loading the others, or nil if it cannot be read.
func UnitIn(tree Tree, name string) *resource.Unit {
	for _, file := range resource.Representations(resource.UnitsPath + "/" + name) {
		if u, err := document.Read(tree, file, resource.DecodeUnit); err == nil {
			return u
		}
	}
	return nil
}
