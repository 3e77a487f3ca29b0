package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// Dependencies is the result of gitopsctr dependencies: some target Units and their direct and indirect producers, which are the Units
// that they read from or wait for.
type Dependencies struct {
	Environment string
	// SourceRevision or DesiredRevision is the commit that was read; both are "" for the working tree.
	SourceRevision, DesiredRevision string
	// Targets are sorted. Graph holds them and their producers up to Depth.
	Targets []string
	Graph   *graph.Graph
	Depth   int
	// whole is set if the targets are all Units of the environment.
	whole bool
}

// Select returns the Dependencies of the targets, or of all Units if there are none. Unknown targets and producers are errors.
func (d Dependencies) Select(all *graph.Graph, targets []string, depth int) (Dependencies, error) {
	d.whole = len(targets) == 0
	if d.whole {
		targets = slices.DeleteFunc(all.Nodes(), resource.IsExternal)
	}
	targets = slices.Sorted(slices.Values(targets))
	d.Targets = slices.Compact(targets)
	d.Depth = depth
	for _, t := range d.Targets {
		if !all.Has(t) {
			return d, &NotFoundError{Family: "unit", Name: t, Where: "environment " + d.Environment, Known: all.Nodes()}
		}
	}
	scope, err := all.Closure(d.Targets, depth)
	if err != nil {
		return d, err
	}
	if missing := missingProducers(all, d.Targets, depth); len(missing) > 0 {
		return d, fmt.Errorf("unit %s needs %q, which environment %s does not define%s", missing[0].Consumer, missing[0].Producer,
			d.Environment, suggest(missing[0].Producer, all.Nodes()))
	}
	d.Graph = all.Restrict(scope)
	return d, nil
}

// missingProducers returns the edges to unknown producers within the depth limit.
func missingProducers(all *graph.Graph, targets []string, depth int) []graph.Edge {
	if depth == 0 {
		return nil
	}
	consumers, err := all.Closure(targets, max(depth-1, graph.All))
	if err != nil || len(consumers) == 0 {
		return nil
	}
	return all.Missing(consumers...)
}

// Tree draws one tree for each target, with the producers below their consumer. If the targets are the whole environment, the trees
// start at the Units without consumers, and the producers of each Unit are drawn only once. paint colours a name.
func (d Dependencies) Tree(paint func(string) string) string {
	t := &treeDrawing{Dependencies: d, paint: paint, drawn: map[string]bool{}}
	roots := d.Targets
	if d.whole {
		roots = d.consumersFirst()
	}
	for _, root := range roots {
		if d.whole && t.drawn[root] {
			continue
		}
		if t.text.Len() > 0 {
			t.text.WriteByte('\n')
		}
		t.text.WriteString(paint(root) + "\n")
		t.branch(root, "", []string{root})
	}
	return t.text.String()
}

// consumersFirst returns the targets without consumers, followed by the others. One of the others starts its own tree only
// if a cycle or the depth limit kept it out of the earlier trees.
func (d Dependencies) consumersFirst() []string {
	consumers := d.Graph.ConsumersOfAll()
	var unread, read []string
	for _, name := range d.Targets {
		if len(consumers[name]) == 0 {
			unread = append(unread, name)
		} else {
			read = append(read, name)
		}
	}
	return append(unread, read...)
}

// A treeDrawing is the text of Tree so far.
type treeDrawing struct {
	Dependencies
	paint func(string) string
	text  strings.Builder
	// drawn are the Units that the text shows with all their direct producers.
	drawn map[string]bool
}

// branch draws the producers of node recursively. ancestors is the path from the root to node, inclusive.
func (t *treeDrawing) branch(node, prefix string, ancestors []string) {
	producers := t.Graph.Producers(node)
	if t.Depth >= 0 && len(ancestors) > t.Depth && len(producers) > 0 {
		return
	}
	t.drawn[node] = true
	for i, p := range producers {
		joint, below := "├── ", "│   "
		if i == len(producers)-1 {
			joint, below = "└── ", "    "
		}
		t.text.WriteString(prefix + joint + t.paint(p))
		repeated := t.whole && t.drawn[p] && len(t.Graph.Producers(p)) > 0
		switch {
		case slices.Contains(ancestors, p):
			t.text.WriteString(" [cycle]\n")
		case repeated:
			t.text.WriteString(" [see above]\n")
		default:
			t.text.WriteByte('\n')
			t.branch(p, prefix+below, append(ancestors, p))
		}
	}
}

// List lists the Units, producers first, one on a line.
func (d Dependencies) List() string {
	var b strings.Builder
	for _, name := range d.Graph.Order() {
		b.WriteString(name + "\n")
	}
	return b.String()
}

// JSON returns the graph in JSON form.
func (d Dependencies) JSON() []byte {
	units := document.NewList()
	for _, name := range d.Graph.Order() {
		units.Append(document.NewMap(
			document.NewField("name", document.NewString(name)),
			document.NewField("dependencies", document.NewStrings(d.Graph.Producers(name)))))
	}
	n := document.NewMap(
		document.NewField("schema", document.NewInt(1)),
		document.NewField("environment", document.NewString(d.Environment)),
		document.NewField("sourceRevision", document.TextOrNull(d.SourceRevision)),
		document.NewField("targets", document.NewStrings(d.Targets)),
		document.NewField("units", units))
	if d.DesiredRevision != "" {
		n = n.With("desiredRevision", document.NewString(d.DesiredRevision))
	}
	return document.EncodeJSON(n)
}

// DOT draws the graph for Graphviz, arrows from producer to consumer as in Mermaid.
func (d Dependencies) DOT() string {
	var b strings.Builder
	b.WriteString("digraph units {\n  rankdir=LR;\n")
	for _, n := range d.Graph.Nodes() {
		fmt.Fprintf(&b, "  %q;\n", n)
	}
	for _, e := range d.Graph.Edges() {
		fmt.Fprintf(&b, "  %q -> %q;\n", e.Producer, e.Consumer)
	}
	b.WriteString("}\n")
	return b.String()
}
