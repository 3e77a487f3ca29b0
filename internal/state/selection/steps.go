package selection

import "slices"

// A Result is a complete selection.
type Result struct {
	// Units are the named and the added Units, sorted. The list may be empty, but is never nil.
	Units []string
	// Added are the Units that the request did not name, in the order in which they were reached.
	Added []Addition
}

// An Addition is a Unit that is selected because another one is.
type Addition struct {
	Unit    string
	Reason  Reason
	Because string
}

// A Reason is the relation of an added Unit to the Unit that brought it in.
type Reason int

// The reasons.
const (
	Producer       Reason = iota // the other Unit reads or depends on it
	Consumer                     // it reads or depends on the other Unit
	Test                         // its rerunAfter names the other Unit
	ReadsRenamed                 // it reads the other Unit, which is renamed
	StackRegrouped               // the Stack of both gains or loses Units
	OwnArtifact                  // the other Unit reads its Artifacts, and no unselected Unit reads it
	ReadsArtifact                // it reads the Artifacts of the other Unit
)

// Why returns the reason as a clause that can follow "because".
func (a Addition) Why() string {
	return [...]string{
		Producer:       a.Because + " depends on it",
		Consumer:       "it reads from " + a.Because,
		Test:           "it tests " + a.Because,
		ReadsRenamed:   "it reads " + a.Because + ", which is renamed",
		StackRegrouped: "its Stack gains or loses Units",
		OwnArtifact:    a.Because + " uses its build",
		ReadsArtifact:  "it uses the build of " + a.Because,
	}[a.Reason]
}

// A step returns the Units that one selected Unit brings in.
type step func(unit string) []Addition

// A filter decides whether a step may add a Unit.
type filter func(Addition) bool

// grow applies the steps to the named Units and to each Unit that they add, breadth first.
func (g *Graph) grow(named []string, steps ...step) Result {
	r := Result{Units: union(named)}
	selected := setOf(r.Units)
	for i := 0; i < len(r.Units); i++ {
		for _, next := range steps {
			for _, a := range next(r.Units[i]) {
				if !selected[a.Unit] && g.has(a.Unit) {
					selected[a.Unit] = true
					r.add(a)
				}
			}
		}
	}
	slices.Sort(r.Units)
	return r
}

func (r *Result) add(a Addition) {
	r.Units = append(r.Units, a.Unit)
	r.Added = append(r.Added, a)
}

// addTests adds the Units whose rerunAfter names a selected Unit. A test brings in nothing else: its producers are all the services that
// it tests, and selecting one of them must not select the others.
func (g *Graph) addTests(r Result, allowed filter) Result {
	tested := setOf(r.Units)
	for _, name := range g.units.Names() {
		for _, producer := range g.unit(name).Tested {
			a := Addition{Unit: name, Reason: Test, Because: producer}
			if tested[producer] && !tested[name] && allowed(a) {
				r.add(a)
				break
			}
		}
	}
	slices.Sort(r.Units)
	return r
}

func (g *Graph) toProducers(unit string) []Addition {
	return additions(g.unit(unit).Producers, Producer, unit)
}

func (g *Graph) toConsumers(unit string) []Addition {
	return additions(g.consumersOf(unit), Consumer, unit)
}

func additions(units []string, reason Reason, because string) []Addition {
	all := make([]Addition, len(units))
	for i, unit := range units {
		all[i] = Addition{Unit: unit, Reason: reason, Because: because}
	}
	return all
}

// only limits a step to the additions that a filter allows.
func only(next step, allowed filter) step {
	return func(unit string) []Addition {
		return slices.DeleteFunc(next(unit), func(a Addition) bool { return !allowed(a) })
	}
}

func (g *Graph) isBound(a Addition) bool { return g.Bound(a.Unit, a.Because) }

func (g *Graph) isMissing(a Addition) bool { return g.unit(a.Unit).Missing }

// neededProducers returns the step to the producers that are deployed with a Unit. A service takes the outputs of a
// producer that is not Bound to it as they are, unless there are none yet. It also needs those whose Artifacts are part of its own release.
func (g *Graph) neededProducers() step {
	return only(g.toProducers, func(a Addition) bool {
		return g.isBound(a) || g.isMissing(a) || slices.Contains(g.unit(a.Because).Artifacts, a.Unit)
	})
}
