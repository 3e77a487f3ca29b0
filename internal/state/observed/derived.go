package observed

import (
	"maps"
	"slices"
	"sync"
)

// derived is what follows from a State's documents. It is made when it is first asked for, and handed on to the next State
// as far as nothing of it changed.
type derived struct {
	derivedMu sync.Mutex
	names     []string            // of all Units, sorted; nil until asked for
	deleting  []string            // of those that are marked, sorted
	marksRead bool                // deleting is known
	consumers map[string][]string // by producer, sorted; nil until asked for

	rootSet *rootSet // nil until asked for

	tombstonesOnce sync.Once
	noTombstones   bool // of any kind: then nobody looks for those of each Unit

	statusMu sync.Mutex
	statuses map[string]Status // those that were asked for

	// id tells States apart; lineage are the States that Next made this one of, the last one last.
	id      *int
	lineage []ancestor
}

// An ancestor is a State, and the Units that are different in the one that follows it.
type ancestor struct {
	id      *int
	touched []string
}

// maxLineage is how many States before one it can be compared with.
const maxLineage = 16

// Names are the qualified names of all desired Units, in code point order. The caller may change the list.
func (s *State) Names() []string { return slices.Clone(s.sortedNames()) }

func (s *State) sortedNames() []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	if s.names == nil {
		s.names = slices.Sorted(maps.Keys(s.units))
	}
	return s.names
}

// Deleting are the qualified names of the Units that are marked for deletion, in code point order. The caller must not
// change the list.
func (s *State) Deleting() []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	if !s.marksRead {
		s.marksRead = true
		for name, u := range s.units {
			if u.Metadata.Deletion != nil {
				s.deleting = append(s.deleting, name)
			}
		}
		slices.Sort(s.deleting)
	}
	return s.deleting
}

// Consumers are the desired Units that read from one, which need not exist: sorted. The caller must not change the list.
func (s *State) Consumers(producer string) []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	if s.consumers == nil {
		s.consumers = map[string][]string{}
		for name, u := range s.units {
			for _, p := range u.producers {
				s.consumers[p] = append(s.consumers[p], name)
			}
		}
		for _, names := range s.consumers {
			slices.Sort(names)
		}
	}
	return s.consumers[producer]
}

// Touched are the Units whose documents, evidence or blocks differ from an earlier State, as far as Next made this one of
// it; else known is false.
func (s *State) Touched(since *State) (names []string, known bool) {
	if s == since {
		return nil, true
	}
	if since == nil || since.id == nil {
		return nil, false
	}
	at := slices.IndexFunc(s.lineage, func(a ancestor) bool { return a.id == since.id })
	if at < 0 {
		return nil, false
	}
	for _, a := range s.lineage[at:] {
		names = append(names, a.touched...)
	}
	names = slices.AppendSeq(slices.AppendSeq(names, maps.Keys(since.outdated)), maps.Keys(s.outdated))
	slices.Sort(names)
	return slices.Compact(names), true
}

// inherit takes over what stays true of the State before.
func (s *State) inherit(before *State, touched map[string]bool) {
	s.lineage = append(slices.Clone(before.lineage), ancestor{before.id, slices.Sorted(maps.Keys(touched))})
	s.lineage = s.lineage[max(0, len(s.lineage)-maxLineage):]
	before.derivedMu.Lock()
	defer before.derivedMu.Unlock()
	came, marks := false, false
	for name := range touched {
		old, now := before.units[name], s.units[name]
		came = came || (old == nil) != (now == nil)
		marks = marks || old != nil && old.Metadata.Deletion != nil || now != nil && now.Metadata.Deletion != nil
	}
	if !came {
		s.names = before.names
	}
	if !marks {
		s.deleting, s.marksRead = before.deleting, before.marksRead
	}
	if before.consumers != nil {
		s.consumers = before.consumers
		own := false
		for name := range touched {
			own = s.moveEdges(before, name, own)
		}
	}
	before.statusMu.Lock()
	defer before.statusMu.Unlock()
	s.statuses = maps.Clone(before.statuses)
	for name := range touched {
		delete(s.statuses, name)
	}
}

// moveEdges brings the consumers up to date with one Unit's producers. The lists of the State before stay as they are; own
// tells, before and after, whether the map is not that one's any more.
func (s *State) moveEdges(before *State, name string, own bool) bool {
	var old, now []string
	if u := before.units[name]; u != nil {
		old = u.producers
	}
	if u := s.units[name]; u != nil {
		now = u.producers
	}
	if slices.Equal(old, now) {
		return own
	}
	if !own {
		s.consumers = maps.Clone(before.consumers)
	}
	for _, p := range old {
		s.consumers[p] = slices.DeleteFunc(slices.Clone(s.consumers[p]), func(c string) bool { return c == name })
	}
	for _, p := range now {
		list := slices.Clone(s.consumers[p])
		if at, there := slices.BinarySearch(list, name); !there {
			list = slices.Insert(list, at, name)
		}
		s.consumers[p] = list
	}
	return true
}
