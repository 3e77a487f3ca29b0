package tgrun

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// A probe tests whether a unit's configuration depends on a substitute, such as the mock outputs of a dependency. It holds that
// dependency's outputs with the substituted values changed to probeValue. If Terragrunt renders another configuration with these
// outputs, the substitute is in use, and the differences show where.
type probe struct {
	Substitute
	owner   string
	outputs outputs
}

// runProbes renders the configuration once with the expected outputs, and once for each probe. It adds to resolution the substitutes
// whose probe changes the result or makes the rendering fail.
func (u *Unit) runProbes(ctx context.Context, probes []probe, resolution *Resolution) error {
	base, err := u.render(ctx, u.answers)
	if err != nil {
		return err
	}
	varied := make([]*document.Node, len(probes))
	for i, p := range probes {
		replaced := maps.Clone(u.answers)
		replaced[p.owner] = p.outputs
		c, err := u.render(ctx, replaced)
		if ctx.Err() != nil {
			return err
		}
		if err == nil { // after a failure, the entry stays nil
			varied[i] = c.effective()
		}
	}
	differsFromBase := func(n *document.Node) bool { return !document.Equal(n, base.effective()) }
	if !slices.ContainsFunc(varied, differsFromBase) {
		return nil
	}
	control, err := u.render(ctx, u.answers) // reveals values that differ in every run, such as timestamp()
	if err != nil {
		return err
	}
	resolution.addDifferences(probes, base, control, varied)
	return nil
}

// addDifferences records the substitutes that affect the configuration, and the inputs that depend on them. base and control are
// two renderings without a probe. varied holds the rendering of each probe, or nil if it failed.
func (r *Resolution) addDifferences(probes []probe, base, control Config, varied []*document.Node) {
	known := base.effective()
	for i, p := range probes {
		marked := markDifferences(base.effective(), control.effective(), varied[i])
		if document.Equal(marked, base.effective()) && p.Kind != Placeholder {
			continue
		}
		r.Substitutes = append(r.Substitutes, p.Substitute)
		if varied[i] == nil || marked.Get("inputs").Str() == expression.Placeholder {
			r.BeyondInputs = true
			continue
		}
		for _, pointer := range expression.Placeholders(marked) {
			r.BeyondInputs = r.BeyondInputs || !strings.HasPrefix(pointer, "/inputs/")
			if _, err := known.At(pointer); err == nil { // otherwise a parent is unknown already
				known = known.WithAt(pointer, placeholder())
			}
		}
	}
	for _, f := range known.Get("inputs").Fields() {
		if len(expression.Placeholders(f.Value)) > 0 {
			given := wholePlaceholders(base.root.Path("inputs", f.Key))
			r.Inputs = append(r.Inputs, Input{Name: f.Key, Value: f.Value, Given: given})
		}
	}
}

// markDifferences returns base with a placeholder for each part that differs in varied, the rendering with a probe. control is a second
// rendering without a probe. A string that differs there too changes in every rendering, like timestamp(), so it is marked only if it
// contains probeValue.
func markDifferences(base, control, varied *document.Node) *document.Node {
	sameKeys := func(a, b document.Field) bool { return a.Key == b.Key }
	switch {
	case document.Equal(base, varied):
		return base
	case len(base.Fields()) > 0 && slices.EqualFunc(base.Fields(), varied.Fields(), sameKeys):
		marked := document.NewMap()
		for _, f := range base.Fields() {
			marked.Add(document.NewField(f.Key, markDifferences(f.Value, control.Get(f.Key), varied.Get(f.Key))))
		}
		return marked
	case len(base.Items()) > 0 && len(base.Items()) == len(varied.Items()) && len(base.Items()) == len(control.Items()):
		marked := document.NewList()
		for i, item := range base.Items() {
			marked.Append(markDifferences(item, control.Items()[i], varied.Items()[i]))
		}
		return marked
	case base.Kind == document.String && !document.Equal(base, control) && !strings.Contains(varied.Str(), probeValue):
		return base
	}
	return placeholder()
}

// wholePlaceholders replaces each string that contains a placeholder, such as a URL built from an unknown host, with a bare
// placeholder.
func wholePlaceholders(n *document.Node) *document.Node {
	switch {
	case strings.Contains(n.Str(), expression.Placeholder):
		return placeholder()
	case n.Kind == document.Map || n.Kind == document.List:
		return n.Mapped(wholePlaceholders)
	}
	return n
}
