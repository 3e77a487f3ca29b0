// Package graph computes the order, cycles and closures of a dependency graph of names. All results are deterministic.
package graph

import (
	"maps"
	"slices"
)

// A Graph is a set of named nodes with edges from consumer to producer. The zero value is an empty graph. It may be read
// concurrently once it is no longer added to.
type Graph struct {
	producers map[string][]string // sorted, each once
}

// An Edge is one dependency.
type Edge struct{ Consumer, Producer string }

// New returns a graph from a map of each node to its producers.
func New(producers map[string][]string) *Graph {
	g := &Graph{}
	for node, of := range producers {
		g.Add(node, of...)
	}
	return g
}

// Add adds a node and its edges, keeping any existing ones. It does not add the producers as nodes.
func (g *Graph) Add(node string, producers ...string) {
	if g.producers == nil {
		g.producers = map[string][]string{}
	}
	all := slices.Concat(g.producers[node], producers)
	slices.Sort(all)
	g.producers[node] = slices.Compact(all)
}

// Has reports whether a node was added.
func (g *Graph) Has(node string) bool {
	_, ok := g.producers[node]
	return ok
}

// reads reports whether there is an edge from consumer to producer.
func (g *Graph) reads(consumer, producer string) bool {
	_, ok := slices.BinarySearch(g.producers[consumer], producer)
	return ok
}

// Nodes lists the nodes, sorted.
func (g *Graph) Nodes() []string { return slices.Sorted(maps.Keys(g.producers)) }

// Producers lists the direct dependencies of a node, sorted. It omits producers that are not nodes of the graph.
func (g *Graph) Producers(node string) []string {
	var known []string
	for _, p := range g.producers[node] {
		if g.Has(p) {
			known = append(known, p)
		}
	}
	return known
}

// ConsumersOfAll lists the direct consumers of every producer, sorted.
func (g *Graph) ConsumersOfAll() map[string][]string {
	consumers := map[string][]string{}
	for _, c := range g.Nodes() {
		for _, p := range g.producers[c] {
			consumers[p] = append(consumers[p], c)
		}
	}
	return consumers
}

// Edges lists the edges between nodes, sorted by consumer and producer.
func (g *Graph) Edges() []Edge {
	var edges []Edge
	for _, c := range g.Nodes() {
		for _, p := range g.Producers(c) {
			edges = append(edges, Edge{c, p})
		}
	}
	return edges
}

// Missing lists the edges whose producer is not a node of the graph, sorted. If consumers are given, it lists only their edges.
func (g *Graph) Missing(consumers ...string) []Edge {
	if len(consumers) == 0 {
		consumers = g.Nodes()
	} else {
		consumers = slices.Compact(slices.Sorted(slices.Values(consumers)))
	}
	var edges []Edge
	for _, c := range consumers {
		for _, p := range g.producers[c] {
			if !g.Has(p) {
				edges = append(edges, Edge{c, p})
			}
		}
	}
	return edges
}

// Restrict returns the subgraph of the given nodes.
func (g *Graph) Restrict(nodes []string) *Graph {
	out := &Graph{}
	for _, n := range nodes {
		if g.Has(n) {
			out.Add(n)
		}
	}
	for n := range out.producers {
		out.producers[n] = slices.DeleteFunc(slices.Clone(g.producers[n]), func(p string) bool { return !out.Has(p) })
	}
	return out
}
