package observed

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Payload returns the rendered files of a desired Unit by relative path, after checking their digest. It returns nil for a Unit
// that does not exist or has no payload.
func (s *State) Payload(name string) (map[string][]byte, error) {
	u := s.units[name]
	if u == nil || !u.HasPayload() {
		return nil, nil
	}
	return s.Desired.Payload(u)
}

// CheckPayload checks the digest of a Unit's rendered files on a desired branch. u may be nil.
func (p Plane) CheckPayload(u *Unit) (err error) {
	if u == nil {
		return nil
	}
	if kind, _ := resource.UnitKindOf(u.Kind); kind.Materializes() {
		_, err = p.Payload(u)
	}
	return err
}

// Payload reads a Unit's rendered files, and checks them against the digest in its document.
func (p Plane) Payload(u *Unit) (map[string][]byte, error) {
	var hashed []resource.InputFile
	files := map[string][]byte{}
	prefix := resource.MaterializedPath + "/" + u.Name + "/"
	for _, f := range p.Tree.Files(prefix) {
		data, err := p.Tree.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		name := strings.TrimPrefix(f.Path, prefix)
		files[name] = data
		hashed = append(hashed, resource.InputFile{Path: name, Mode: "100644", SHA256: document.SHA256Hex(data)})
	}
	want := u.PayloadDigest()
	if got := resource.MaterializationDigest(hashed); got != want {
		return nil, fmt.Errorf("the manifests of %s on %s were changed: the digest of %s is %s, but the Unit says %s; "+
			"put the files back, for example with git revert on that branch", u.Name, p.Ref, prefix, got, want)
	}
	return files, nil
}
