package authored

import (
	"bytes"
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Renames returns the names of the Units in a collection that have spec.movedFrom, by that former name. It omits a former name that
// another document has taken, and skips invalid documents, as Units does.
func Renames(t *Tree, dir string) map[string]string {
	renames := map[string]string{}
	taken := map[string]bool{}
	_ = Each(t, dir, func(file string, data []byte, _ error) error { // validate and apply report unreadable files
		name, _ := Stem(file)
		taken[name] = true
		if !bytes.Contains(data, []byte("movedFrom")) {
			return nil
		}
		if u, err := resource.DecodeAuthoredUnit(file, data); err == nil {
			renames[u.MovedFrom()] = u.Name
		}
		return nil
	})
	maps.DeleteFunc(renames, func(former, _ string) bool { return former == "" || taken[former] })
	return renames
}
