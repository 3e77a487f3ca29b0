// Package schedule tracks which nodes of a dependency graph can start. A node can start when it is ready and all its transitive
// producers are settled. Each node counts the producers that block it, so an update visits only the affected consumers.
package schedule

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// A State is a node's own state, regardless of its producers.
type State uint8

// The states. A node that is not Settled blocks its transitive consumers.
const (
	Settled State = iota
	// Ready nodes can start unless they are blocked.
	Ready
	// Busy nodes are running, have failed or wait for another run.
	Busy
)

// A Schedule holds the states of all nodes. Internally, a node is identified by its index in order, which also indexes the other
// slices. It is not safe for concurrent use.
type Schedule struct {
	order     []string       // producers first
	index     map[string]int // by name
	producers [][]int        // without the edges that close a cycle
	consumers [][]int
	states    []State
	unsettled []int    // the number of blocking producers
	startable []uint64 // a bit for each node that may start
}

// New returns a schedule in which all nodes are Settled. Unknown producers are ignored.
func New(producers map[string][]string) *Schedule {
	g := graph.New(producers)
	s := &Schedule{order: g.Order(), index: make(map[string]int, len(producers))}
	for i, name := range s.order {
		s.index[name] = i
	}
	n := len(s.order)
	s.producers = make([][]int, n)
	s.consumers = make([][]int, n)
	s.states = make([]State, n)
	s.unsettled = make([]int, n)
	s.startable = make([]uint64, (n+63)/64)
	for i, name := range s.order {
		for _, producer := range g.Producers(name) {
			if p := s.index[producer]; p < i {
				s.producers[i] = append(s.producers[i], p)
				s.consumers[p] = append(s.consumers[p], i)
			}
		}
	}
	return s
}

// Order lists the nodes, producers before consumers. The caller must not change the list.
func (s *Schedule) Order() []string { return s.order }

// Has reports whether there is such a node.
func (s *Schedule) Has(name string) bool {
	_, ok := s.index[name]
	return ok
}

// Set updates a node's state. Unknown names are ignored.
func (s *Schedule) Set(name string, state State) {
	node, ok := s.index[name]
	if !ok || s.states[node] == state {
		return
	}
	was := s.blocks(node)
	s.states[node] = state
	s.mark(node)
	if s.blocks(node) != was {
		s.propagate(node)
	}
}

// blocks reports whether a node blocks its consumers.
func (s *Schedule) blocks(node int) bool { return s.states[node] != Settled || s.unsettled[node] > 0 }

// propagate updates the transitive consumers of a node that started or stopped blocking.
func (s *Schedule) propagate(from int) {
	for changed := []int{from}; len(changed) > 0; {
		node := changed[len(changed)-1]
		changed = changed[:len(changed)-1]
		step := -1
		if s.blocks(node) {
			step = 1
		}
		for _, c := range s.consumers[node] {
			was := s.blocks(c)
			s.unsettled[c] += step
			s.mark(c)
			if s.blocks(c) != was {
				changed = append(changed, c)
			}
		}
	}
}

// mark updates a node's bit in startable.
func (s *Schedule) mark(node int) {
	bit := uint64(1) << (node % 64)
	if s.states[node] == Ready && s.unsettled[node] == 0 {
		s.startable[node/64] |= bit
	} else {
		s.startable[node/64] &^= bit
	}
}

// Startable iterates in order over the nodes that can start. Set may be called meanwhile.
func (s *Schedule) Startable() iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range s.startable {
			for word := s.startable[i]; word != 0; word &= word - 1 { // visits the set bits, lowest first
				node := i*64 + bits.TrailingZeros64(word)
				stillStartable := s.startable[i]&(1<<(node%64)) != 0 // yield may have called Set
				if stillStartable && !yield(s.order[node]) {
					return
				}
			}
		}
	}
}

// Behind finds the nodes that match, and those that depend on one. It maps a matching node to itself, and each transitive
// consumer to the matching node that it depends on. For example, if app reads db, db reads network and network matches, all
// three map to network. If several producers of a node lead to a match, the first by name decides.
func (s *Schedule) Behind(matches func(name string) bool) map[string]string {
	first := make([]int, len(s.order)) // the matching node that each node maps to, or -1
	out := map[string]string{}
	for i, name := range s.order {
		first[i] = -1
		for _, p := range s.producers[i] {
			if first[i] < 0 {
				first[i] = first[p]
			}
		}
		if matches(name) {
			first[i] = i
		}
		if first[i] >= 0 {
			out[name] = s.order[first[i]]
		}
	}
	return out
}

// SameProducers reports whether a node has exactly these producers, ignoring unknown ones.
func (s *Schedule) SameProducers(name string, producers []string) bool {
	node, ok := s.index[name]
	if !ok {
		return false
	}
	var known []int
	for _, p := range producers {
		if i, ok := s.index[p]; ok {
			if i >= node { // the order may have to change
				return false
			}
			known = append(known, i)
		}
	}
	have := slices.Clone(s.producers[node])
	slices.Sort(have)
	slices.Sort(known)
	return slices.Equal(have, slices.Compact(known))
}
