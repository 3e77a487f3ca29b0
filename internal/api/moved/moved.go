// Package moved records the changes of a Unit's resource addresses, and composes them (docs/spec/records.md).
//
// A release can give a resource a new address. The code of earlier releases does not know that address, so their rollback would delete the
// resource and create another. A Log has the moves of all runs. From it follow the Routes on which a rollback takes the resources back, and
// on which a later release takes them forward again.
//
// The Log also has the imports, because the code of earlier releases lacks an imported resource too, although that existed in their time.
// Likewise it has the forgotten resources, which still exist although that code would create them again.
//
// A move is recorded before it is made, and its run may be killed. So a resource is known by all addresses that it has had, until another
// resource takes one of them. Addresses are opaque here: the package knows nothing about tools or Git.
package moved

import "slices"

// A Move changes the address of one resource instance.
type Move struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// A Step holds the changes of addresses that one run has planned.
type Step struct {
	// DesiredRevision is the run's desired commit, and UnitBlob the blob ID of its document.
	DesiredRevision string `json:"desiredRevision"`
	UnitBlob        string `json:"unitBlob"`
	// Rollback is set if the run deploys a rollback.
	Rollback bool `json:"rollback,omitzero"`
	// Moves take place at once, so two resources can swap their addresses.
	Moves []Move `json:"moves"`
	// Created are the addresses that get a new resource.
	Created []string `json:"created,omitzero"`
	// Imported are the addresses that get a resource which exists already.
	Imported []string `json:"imported,omitzero"`
	// Forgotten are the addresses of the resources that leave the state, and go on existing.
	Forgotten []string `json:"forgotten,omitzero"`
}

func (s Step) size() int { return len(s.Moves) + len(s.Created) + len(s.Imported) + len(s.Forgotten) }

// IsEmpty reports whether the step has no address.
func (s Step) IsEmpty() bool { return s.size() == 0 }

// Without returns the step without the entries that have a matching address.
func (s Step) Without(matches func(address string) bool) Step {
	s.Moves = slices.DeleteFunc(slices.Clone(s.Moves), func(m Move) bool { return matches(m.From) || matches(m.To) })
	s.Created = slices.DeleteFunc(slices.Clone(s.Created), matches)
	s.Imported = slices.DeleteFunc(slices.Clone(s.Imported), matches)
	s.Forgotten = slices.DeleteFunc(slices.Clone(s.Forgotten), matches)
	return s
}

func (s Step) repeats(last Step) bool {
	sameAddresses := slices.Equal(s.Moves, last.Moves) && slices.Equal(s.Imported, last.Imported) && slices.Equal(s.Forgotten, last.Forgotten)
	return s.UnitBlob == last.UnitBlob && sameAddresses && len(s.Created) == 0
}

// A Log holds the steps of one Unit, oldest first.
type Log []Step

// maxAddresses limits the entries of the steps in a Log, apart from those of its newest step.
const maxAddresses = 20_000

// With returns the log with another step, and whether that adds anything. Of the creations it keeps those that take the former address of a
// moved resource, or that of an imported one. A step that repeats the last one, as after a failed run, adds nothing.
func (l Log) With(s Step) (Log, bool) {
	afterMoves := append(slices.Clone(l), Step{Moves: s.Moves})
	known, imported := afterMoves.trace(), afterMoves.imported()
	created := s.Created
	s.Created = nil
	for _, address := range created {
		endsImport := imported[address] && !slices.Contains(s.Imported, address)
		if known.isFormer(address) || endsImport {
			s.Created = append(s.Created, address)
		}
	}
	if s.IsEmpty() || (len(l) > 0 && s.repeats(l[len(l)-1])) {
		return l, false
	}
	return append(slices.Clone(l.newest()), s), true
}

// newest returns the last steps that stay within maxAddresses.
func (l Log) newest() Log {
	addresses := 0
	for i, s := range slices.Backward(l) {
		if addresses += s.size(); addresses > maxAddresses {
			return l[i+1:]
		}
	}
	return l
}
