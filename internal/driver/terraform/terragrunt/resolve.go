package terragrunt

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Resolution lists the outputs of dependencies that a command uses although their real values are not known.
type Resolution struct {
	Substitutes []Substitute
	// Inputs are the inputs that depend on them.
	Inputs []Input
	// BeyondInputs reports that other parts of the configuration do too, such as a generate block.
	BeyondInputs bool
}

// A Substitute stands in for outputs of one dependency.
type Substitute struct {
	// Dependency is its directory in the repository.
	Dependency string
	Kind       SubstituteKind
	// Outputs is empty if the names are not known.
	Outputs []string
	// Cause is the error of reading the real outputs, or "".
	Cause string
}

// String describes the substitute for a message.
func (s Substitute) String() string {
	text := map[SubstituteKind]string{Mock: "mock outputs", Old: "old outputs", Placeholder: "placeholders for outputs"}[s.Kind]
	text += " of the dependency " + s.Dependency
	if len(s.Outputs) > 0 {
		text += " (" + strings.Join(s.Outputs, ", ") + ")"
	}
	return text
}

// A SubstituteKind says where a substitute's values come from.
type SubstituteKind int

// The kinds of substitutes.
const (
	// Mock values come from mock_outputs.
	Mock SubstituteKind = iota
	// Old values are the stored ones, which a pending apply replaces with values that are not known yet.
	Old
	// Placeholder values stand for such outputs if there is neither an old nor a mock value.
	Placeholder
)

// An Input is an entry of inputs that is not fully known.
type Input struct {
	Name string
	// Value has placeholders for all unknown parts. Given, which terraform receives, has them only where there is no substitute.
	Value, Given *document.Node
}

// Resolve decides which outputs the next Run gets, and finds out which substitutes matter to the command. planned holds the
// pending output changes of units by their path in the repository.
//
// A dependency often has mock outputs that nothing reads. To detect that, the configuration is rendered again with other values
// in place of each substitute. That costs nothing in the usual case, in which all outputs are real.
func (u *Unit) Resolve(ctx context.Context, c Config, command string, planned map[string][]config.OutputChange) (Resolution, error) {
	var resolution Resolution
	var probes []probe
	u.answers = answers{}
	blocks := c.dependencies()
	for _, owner := range u.stored.owners() {
		stored, _ := u.stored.get(owner)
		e := expectation{owner: owner, path: u.relative(owner), command: command, outputs: stored}
		for _, d := range blocks {
			if belongsTo(owner, d.dir) && !d.skipsOutputs() {
				e.path = u.relative(d.dir)
				e.blocks = append(e.blocks, d)
			}
		}
		for path, changes := range planned {
			if belongsTo(owner, platform.RealPath(filepath.Join(u.root, path))) {
				e.applyChanges(changes)
			}
		}
		e.addMocks()
		u.answers[owner] = e.outputs
		probes = append(probes, e.probes()...)
	}
	for _, d := range blocks {
		if u.mocksWithoutState(c, d, command) {
			resolution.BeyondInputs = true
			resolution.Substitutes = append(resolution.Substitutes, Substitute{Dependency: u.relative(d.dir), Cause: u.stored.failure(d.dir)})
		}
	}
	if len(probes) == 0 {
		return resolution, nil
	}
	err := u.runProbes(ctx, probes, &resolution)
	return resolution, err
}

// mocksWithoutState reports whether a dependency's mock outputs are used without its outputs having been read. The relay cannot
// replace such mocks in a probe. With skip_outputs, the rendered configuration is therefore searched for their strings.
func (u *Unit) mocksWithoutState(c Config, d dependency, command string) bool {
	mocks := d.mocks(command)
	if !d.skipsOutputs() {
		return len(mocks.Fields()) > 0 && !slices.ContainsFunc(u.stored.owners(), d.reads)
	}
	const distinctive = 8 // a shorter string occurs in others by chance
	rendered := c.effective().Texts()
	return slices.ContainsFunc(mocks.Texts(), func(mock string) bool {
		return slices.ContainsFunc(rendered, func(text string) bool {
			return text == mock || (len(mock) >= distinctive && strings.Contains(text, mock))
		})
	})
}

// A probe is a dependency's outputs with other values in place of one substitute.
type probe struct {
	Substitute
	owner   string
	outputs outputs
}

// runProbes adds the substitutes whose variation changes the configuration or makes it fail.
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
	if !slices.ContainsFunc(varied, func(n *document.Node) bool { return !document.Equal(n, base.effective()) }) {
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

// markDifferences returns base with placeholders for the parts that differ in varied, but not in control.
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

// wholePlaceholders replaces each string that was built from a placeholder by a placeholder.
func wholePlaceholders(n *document.Node) *document.Node {
	switch {
	case strings.Contains(n.Str(), expression.Placeholder):
		return placeholder()
	case n.Kind == document.Map || n.Kind == document.List:
		return n.Mapped(wholePlaceholders)
	}
	return n
}

func placeholder() *document.Node { return document.NewString(expression.Placeholder) }
