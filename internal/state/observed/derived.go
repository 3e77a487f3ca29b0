package observed

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// derived holds indexes that are computed on first use. Next keeps their unchanged parts. They depend only on the two commits, so
// the copies that WithExternal and WithOutdated return share them.
type derived struct {
	derivedMu     sync.Mutex
	names         []string            // sorted
	deleting      []string            // the marked Units, sorted
	deletingKnown bool                // deleting has been computed
	consumers     map[string][]string // by producer, sorted

	readersOnce    sync.Once
	pendingReaders map[string][]string // by producer; see FormerConsumers

	statusMu sync.Mutex
	statuses map[string]Status // by Unit

	// id identifies the State by its address. A successor refers to it instead of the State, which can then be garbage collected.
	id *int
	// lineage holds the States from which Next derived this one, oldest first.
	lineage []ancestor
}

// An ancestor is an earlier State, with the Units that differ in its successor.
type ancestor struct {
	id      *int
	touched []string
}

// maxLineage limits the predecessors that Touched can compare with.
const maxLineage = 16

// Names returns the qualified names of all desired Units, sorted. The caller may modify the list.
func (s *State) Names() []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	return slices.Clone(s.sortedNames())
}

// Members returns the desired Units of a Stack, sorted. The caller may modify the list.
func (s *State) Members(stack string) []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	names := s.sortedNames()
	prefix := stack + "/"
	first, _ := slices.BinarySearch(names, prefix)
	end := first
	for end < len(names) && strings.HasPrefix(names[end], prefix) {
		end++
	}
	return slices.Clone(names[first:end])
}

// sortedNames returns the cached list of Names. The caller holds derivedMu.
func (s *State) sortedNames() []string {
	if s.names == nil {
		s.names = slices.Sorted(maps.Keys(s.units))
	}
	return s.names
}

// Deleting returns the Units that are marked for deletion, sorted. The caller must not modify the list.
func (s *State) Deleting() []string {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	if !s.deletingKnown {
		s.deletingKnown = true
		for name, u := range s.units {
			if u.Metadata.Deletion != nil {
				s.deleting = append(s.deleting, name)
			}
		}
		slices.Sort(s.deleting)
	}
	return s.deleting
}

// Consumers returns the desired Units that depend on a producer, sorted. The caller must not modify the list.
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

// Touched returns the Units whose documents, evidence, blocks or outdated inputs may differ between s and the earlier State since.
// A rebuild uses it to skip all other Units. known is false unless s has the commits of since, or was derived from it by at most
// maxLineage calls of Next. It is also false if a producer in another environment differs.
func (s *State) Touched(since *State) (names []string, known bool) {
	if s == since {
		return nil, true
	}
	if since == nil || since.id == nil || !maps.Equal(s.external.Producers, since.external.Producers) {
		return nil, false
	}
	if s.id != since.id {
		at := slices.IndexFunc(s.lineage, func(a ancestor) bool { return a.id == since.id })
		if at < 0 {
			return nil, false
		}
		for _, a := range s.lineage[at:] {
			names = append(names, a.touched...)
		}
	}
	names = slices.AppendSeq(slices.AppendSeq(names, maps.Keys(since.outdated)), maps.Keys(s.outdated))
	slices.Sort(names)
	return slices.Compact(names), true
}
