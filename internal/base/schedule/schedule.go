// Package schedule tells which nodes may start now: those that are ready and depend, directly or not, on nothing that is
// about to change (chapter D, 8.2).
//
// Its central idea is that a change costs what it changes. A Schedule keeps for each node how many of its producers are
// unsettled; when the state of one node changes, only the nodes behind it whose own standing changes are looked at. It knows
// names and states, and neither Units nor drivers.
package schedule

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// A State is how a node stands by itself.
type State uint8

// The states. Whatever is not Settled holds back all nodes behind it.
const (
	Settled State = iota
	// Ready may start when nothing before it is unsettled.
	Ready
	// Busy is under way, has failed, or waits for somebody else: it does not start, and what is behind it does not either.
	Busy
)

// A Schedule is the standing of all nodes. Make it with New. It is for one goroutine.
type Schedule struct {
	order     []string // producers first
	at        map[string]int
	producers [][]int // that come before in the order: edges that close a cycle hold nothing back
	consumers [][]int
	states    []State
	unsettled []int    // how many of the producers are
	startable []uint64 // a bit for each node that may start
}

// New makes the schedule of nodes with their producers; all are Settled. Producers that are no nodes do not count.
func New(producers map[string][]string) *Schedule {
	g := graph.New(producers)
	s := &Schedule{order: g.Order(), at: make(map[string]int, len(producers))}
	for i, name := range s.order {
		s.at[name] = i
	}
	n := len(s.order)
	s.producers, s.consumers, s.states, s.unsettled = make([][]int, n), make([][]int, n), make([]State, n), make([]int, n)
	s.startable = make([]uint64, (n+63)/64)
	for i, name := range s.order {
		for _, producer := range g.Producers(name) {
			if p := s.at[producer]; p < i {
				s.producers[i] = append(s.producers[i], p)
				s.consumers[p] = append(s.consumers[p], i)
			}
		}
	}
	return s
}

// Order lists the nodes, producers before consumers. The caller must not change the list.
func (s *Schedule) Order() []string { return s.order }

// Has tells whether there is such a node.
func (s *Schedule) Has(name string) bool {
	_, ok := s.at[name]
	return ok
}

// Set says how a node stands now. A name that is no node is ignored.
func (s *Schedule) Set(name string, state State) {
	at, ok := s.at[name]
	if !ok || s.states[at] == state {
		return
	}
	was := s.holds(at)
	s.states[at] = state
	s.mark(at)
	if s.holds(at) != was {
		s.pass(at)
	}
}

// holds tells whether a node holds back those behind it.
func (s *Schedule) holds(at int) bool { return s.states[at] != Settled || s.unsettled[at] > 0 }

// pass tells the nodes behind one that it has begun or ceased to hold them back, and goes on from those for which that makes
// the difference.
func (s *Schedule) pass(from int) {
	for changed := []int{from}; len(changed) > 0; {
		at := changed[len(changed)-1]
		changed = changed[:len(changed)-1]
		step := -1
		if s.holds(at) {
			step = 1
		}
		for _, c := range s.consumers[at] {
			was := s.holds(c)
			s.unsettled[c] += step
			s.mark(c)
			if s.holds(c) != was {
				changed = append(changed, c)
			}
		}
	}
}

func (s *Schedule) mark(at int) {
	bit := uint64(1) << (at % 64)
	if s.states[at] == Ready && s.unsettled[at] == 0 {
		s.startable[at/64] |= bit
	} else {
		s.startable[at/64] &^= bit
	}
}

// Startable are the nodes that may start now, in order. Nodes may be set while it is walked.
func (s *Schedule) Startable() iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range s.startable {
			for word := s.startable[i]; word != 0; word &= word - 1 {
				at := i*64 + bits.TrailingZeros64(word)
				if s.startable[i]&(1<<(at%64)) != 0 && !yield(s.order[at]) {
					return
				}
			}
		}
	}
}

// Behind finds for every node the first one, of those that begin something, that it is, or that it is behind.
func (s *Schedule) Behind(begins func(name string) bool) map[string]string {
	first := make([]int, len(s.order))
	out := map[string]string{}
	for i, name := range s.order {
		first[i] = -1
		for _, p := range s.producers[i] {
			if first[i] < 0 {
				first[i] = first[p]
			}
		}
		if begins(name) {
			first[i] = i
		}
		if first[i] >= 0 {
			out[name] = s.order[first[i]]
		}
	}
	return out
}

// SameProducers tells whether a node has exactly these producers, as far as they are nodes.
func (s *Schedule) SameProducers(name string, producers []string) bool {
	at, ok := s.at[name]
	if !ok {
		return false
	}
	var known []int
	for _, p := range producers {
		if i, ok := s.at[p]; ok {
			if i >= at { // a cycle: who is cut off may be another one
				return false
			}
			known = append(known, i)
		}
	}
	have := slices.Clone(s.producers[at])
	slices.Sort(have)
	slices.Sort(known)
	return slices.Equal(have, slices.Compact(known))
}
