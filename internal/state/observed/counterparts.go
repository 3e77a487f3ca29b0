package observed

import (
	"math"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A CounterpartKey has the properties by which a Unit finds its counterparts, the Units that deploy the same thing in another environment.
type CounterpartKey struct {
	Kind string
	Spec *document.Node

	name string
	key  resource.SourceKey
	// ending has the directories in the path of a Terragrunt Unit, last first. It is nil for other Units.
	ending []string
}

// CounterpartKeyOf returns the CounterpartKey of an authored or desired Unit.
func CounterpartKeyOf(name, kind string, spec *document.Node) CounterpartKey {
	p := CounterpartKey{name: name, Kind: kind, Spec: spec}
	if dir := spec.Path("source", "path"); dir != nil {
		p.key = resource.SourceKeyOf(kind, &resource.Source{Path: dir.Str()})
	}
	if resource.RunsTerragrunt(spec) {
		p.ending = strings.Split(path.Clean(resource.AppliedPath(spec)), "/")
		slices.Reverse(p.ending)
	}
	return p
}

// CounterpartKey returns the CounterpartKey of the Unit.
func (u *Unit) CounterpartKey() CounterpartKey { return CounterpartKeyOf(u.Name, u.Kind, u.Spec) }

// A CounterpartFinder matches Units with their counterparts in another environment. builder.Reader.NewCounterpartFinder returns the one
// for a specification revision. The zero value does not pair Terragrunt Units by their paths.
type CounterpartFinder struct {
	// Unrelated reports whether the files of two Terragrunt Units show that they deploy different things. It is called only for Units
	// whose paths have a common ending.
	Unrelated func(a, b CounterpartKey) bool
}

// CommonEnding counts the last directories that the paths of two Terragrunt Units have in common. It is 0 for other Units, and for
// unrelated ones.
func (r CounterpartFinder) CommonEnding(a, b CounterpartKey) (n int) {
	for n < min(len(a.ending), len(b.ending)) && a.ending[n] == b.ending[n] {
		n++
	}
	if n == 0 || r.Unrelated == nil || r.Unrelated(a, b) {
		return 0
	}
	return n
}

// Closest returns the names of the counterparts of p among some Units, in their order: those with the same name, or else those with the same
// kind and source directory, or else those with the longest CommonEnding.
func (r CounterpartFinder) Closest(p CounterpartKey, others []CounterpartKey) (names []string) {
	best := 1
	for _, other := range others {
		switch rank := r.rank(p, other); {
		case rank > best:
			best, names = rank, []string{other.name}
		case rank == best:
			names = append(names, other.name)
		}
	}
	return names
}

// rank is higher for a better counterpart, and 0 for none.
func (r CounterpartFinder) rank(p, other CounterpartKey) int {
	switch {
	case p.name == other.name:
		return math.MaxInt
	case p.key == other.key && p.key.Dir != "":
		return math.MaxInt - 1
	}
	return r.CommonEnding(p, other)
}

// Counterparts returns the closest Units of a state that are not being deleted, sorted by name. A promotion takes its content from the first.
func (r CounterpartFinder) Counterparts(s *State, p CounterpartKey) (found []*Unit) {
	if same := s.Unit(p.name); same != nil && same.Metadata.Deletion == nil {
		return []*Unit{same} // without reading the others
	}
	var others []CounterpartKey
	for _, name := range s.Names() {
		if u := s.Unit(name); u.Metadata.Deletion == nil {
			others = append(others, u.CounterpartKey())
		}
	}
	for _, name := range r.Closest(p, others) {
		found = append(found, s.Unit(name))
	}
	return found
}

// Counterpart returns the first of the Counterparts, or nil.
func (r CounterpartFinder) Counterpart(s *State, p CounterpartKey) *Unit {
	if found := r.Counterparts(s, p); len(found) > 0 {
		return found[0]
	}
	return nil
}
