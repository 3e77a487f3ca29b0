package graph

import (
	"fmt"
	"slices"
	"strings"
)

// Order lists producers before consumers, in depth-first post-order over sorted names. Back edges are ignored.
func (g *Graph) Order() []string { return g.OrderFrom(nil) }

// OrderFrom is like Order, but visits the given nodes first, in their order. It ignores names that are no nodes.
func (g *Graph) OrderFrom(first []string) []string {
	order := make([]string, 0, len(g.producers))
	seen := map[string]bool{}
	var visit func(nodes []string)
	visit = func(nodes []string) {
		for _, node := range nodes {
			if !seen[node] && g.Has(node) {
				seen[node] = true
				visit(g.Producers(node))
				order = append(order, node)
			}
		}
	}
	visit(first)
	visit(g.Nodes())
	return order
}

// All is the unlimited depth for Closure.
const All = -1

// Closure returns the targets and their existing producers up to depth edges away, sorted. Unknown targets are an error.
func (g *Graph) Closure(targets []string, depth int) ([]string, error) {
	if unknown := slices.DeleteFunc(slices.Sorted(slices.Values(targets)), g.Has); len(unknown) > 0 {
		return nil, fmt.Errorf(`unknown: "%s"`, strings.Join(slices.Compact(unknown), `", "`))
	}
	return spread(targets, depth, g.Producers), nil
}

// Reachable returns the nodes of start and all that next leads to from them, directly or not, sorted.
func Reachable(start []string, next func(node string) []string) []string {
	return spread(start, All, next)
}

// spread returns the sorted nodes within depth steps of start.
func spread(start []string, depth int, next func(string) []string) []string {
	reached := map[string]bool{}
	var all []string
	for front := start; len(front) > 0; depth-- {
		var following []string
		for _, n := range front {
			if reached[n] {
				continue
			}
			reached[n] = true
			all = append(all, n)
			if depth != 0 {
				following = append(following, next(n)...)
			}
		}
		front = following
	}
	slices.Sort(all)
	return all
}
