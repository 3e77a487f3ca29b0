package graph

import (
	"slices"
	"strings"
)

// Cycles returns one cycle per strongly connected component, sorted. Each is the shortest path along producers from the
// component's first name back to that name.
func (g *Graph) Cycles() [][]string {
	var cycles [][]string
	for _, group := range g.groups() {
		slices.Sort(group)
		first := group[0]
		if len(group) == 1 && !g.reads(first, first) {
			continue
		}
		cycles = append(cycles, g.Restrict(group).shortestCycle(first))
	}
	slices.SortFunc(cycles, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	return cycles
}

// shortestCycle finds a path from a node to itself by breadth-first search.
func (g *Graph) shortestCycle(node string) []string {
	reachedFrom := map[string]string{}
	for queue := []string{node}; len(queue) > 0; {
		current := queue[0]
		queue = queue[1:]
		for _, producer := range g.Producers(current) {
			if producer == node {
				cycle := []string{node}
				for n := current; n != node; n = reachedFrom[n] {
					cycle = append(cycle, n)
				}
				cycle = append(cycle, node)
				slices.Reverse(cycle)
				return cycle
			}
			if _, seen := reachedFrom[producer]; !seen {
				reachedFrom[producer] = current
				queue = append(queue, producer)
			}
		}
	}
	return nil
}

// groups returns the strongly connected components, using Kosaraju's algorithm.
func (g *Graph) groups() [][]string {
	order := g.Order()
	consumers := g.ConsumersOfAll()
	taken := map[string]bool{}
	var groups [][]string
	for _, start := range slices.Backward(order) {
		if taken[start] {
			continue
		}
		taken[start] = true
		group := []string{start}
		for i := 0; i < len(group); i++ {
			for _, c := range consumers[group[i]] {
				if !taken[c] {
					taken[c] = true
					group = append(group, c)
				}
			}
		}
		groups = append(groups, group)
	}
	return groups
}
