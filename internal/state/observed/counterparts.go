package observed

import (
	"math"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Pairing has the properties by which a Unit finds its counterparts, the Units that deploy the same thing in another environment
// (docs/spec/proven-promotions.md, "Counterparts").
type Pairing struct {
	name string
	key  resource.SourceKey
	// ending has the directories in the path of a Terragrunt Unit, last first. It is nil for other Units.
	ending []string
}

// PairingOf returns the Pairing of an authored or desired Unit.
func PairingOf(name, kind string, spec *document.Node) Pairing {
	p := Pairing{name: name}
	if dir := spec.Path("source", "path"); dir != nil {
		p.key = resource.SourceKeyOf(kind, &resource.Source{Path: dir.Str()})
	}
	if resource.RunsTerragrunt(spec) {
		p.ending = strings.Split(path.Clean(resource.AppliedPath(spec)), "/")
		slices.Reverse(p.ending)
	}
	return p
}

// WithoutEnding returns the Pairing of releases up to cd6c0e60, which had no rule for Terragrunt.
func (p Pairing) WithoutEnding() Pairing {
	p.ending = nil
	return p
}

// CommonEnding counts the last directories that the paths of two Terragrunt Units have in common. It is 0 for other Units.
func (p Pairing) CommonEnding(other Pairing) (n int) {
	for n < min(len(p.ending), len(other.ending)) && p.ending[n] == other.ending[n] {
		n++
	}
	return n
}

// Pairing returns the Pairing of the Unit.
func (u *Unit) Pairing() Pairing { return PairingOf(u.Name, u.Kind, u.Spec) }

// Closest returns the names of the counterparts among some Units, in their order: those with the same name, or else those with the same
// kind and source directory, or else those with the longest CommonEnding.
func (p Pairing) Closest(others []Pairing) (names []string) {
	best := 1
	for _, other := range others {
		switch rank := p.rank(other); {
		case rank > best:
			best, names = rank, []string{other.name}
		case rank == best:
			names = append(names, other.name)
		}
	}
	return names
}

// rank is higher for a better counterpart, and 0 for none.
func (p Pairing) rank(other Pairing) int {
	switch {
	case p.name == other.name:
		return math.MaxInt
	case p.key == other.key && p.key.Dir != "":
		return math.MaxInt - 1
	}
	return p.CommonEnding(other)
}

// Counterparts returns the closest Units that are not being deleted, sorted by name. A promotion takes its content from the first.
func (s *State) Counterparts(p Pairing) (found []*Unit) {
	if same := s.Unit(p.name); same != nil && same.Metadata.Deletion == nil {
		return []*Unit{same} // without reading the others
	}
	var others []Pairing
	for _, name := range s.Names() {
		if u := s.Unit(name); u.Metadata.Deletion == nil {
			others = append(others, u.Pairing())
		}
	}
	for _, name := range p.Closest(others) {
		found = append(found, s.Unit(name))
	}
	return found
}

// Counterpart returns the first of the Counterparts, or nil.
func (s *State) Counterpart(p Pairing) *Unit {
	if found := s.Counterparts(p); len(found) > 0 {
		return found[0]
	}
	return nil
}
