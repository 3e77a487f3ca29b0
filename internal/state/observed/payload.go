package observed

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Payload returns the files beside a desired Unit by their paths below its payload, once they agree with the digest that its
// document names. It is nil for a Unit without payload, and for one that does not exist.
func (s *State) Payload(name string) (map[string][]byte, error) {
	u := s.units[name]
	if u == nil || u.Spec.Get("materialization").IsNull() {
		return nil, nil
	}
	if err := s.CheckPayload(name); err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	prefix := resource.MaterializedPath + "/" + name + "/"
	for _, f := range s.Desired.Tree.Files(prefix) {
		data, err := s.Desired.Tree.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		files[strings.TrimPrefix(f.Path, prefix)] = data
	}
	return files, nil
}

// CheckPayload validates the materialized payload beside a desired Unit against the digest that its document names. A Unit of
// a kind without payload, and one that does not exist, pass.
func (s *State) CheckPayload(name string) error {
	u := s.units[name]
	if u == nil {
		return nil
	}
	if kind, _ := resource.UnitKindOf(u.Kind); !kind.Materializes() {
		return nil
	}
	return s.checkMaterialization(u)
}
