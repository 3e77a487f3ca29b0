package observed

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// UnitIn returns a Unit of a desired tree without loading the others, or nil if it cannot be read.
func UnitIn(tree Tree, name string) *resource.Unit {
	for _, file := range resource.Representations(resource.UnitsPath + "/" + name) {
		data, err := tree.ReadFile(file)
		if err != nil {
			continue
		}
		if u, err := resource.DecodeUnit(file, data); err == nil {
			return u
		}
	}
	return nil
}
