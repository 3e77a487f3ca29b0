package config

import (
	"bytes"
	"io/fs"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// PlannedInputs are the inputs that a module will have once its producers are applied.
type PlannedInputs struct {
	Variables []PlannedVariable
	States    []PlannedState
	// EmptyState is the path of a state file without outputs.
	EmptyState string
	// ShowUnknown plans with unknown values even where last values exist. KeepCounts exempts count and import blocks.
	ShowUnknown, KeepCounts bool
	// KeepProviderSources exempts the resources and modules that provider configurations read.
	KeepProviderSources bool
}

// A Rewritten module plans with planned inputs.
type Rewritten struct {
	// Files are the changed and added files, by name. Line numbers are preserved.
	Files map[string][]byte
	// Inexact names a part of the module that still reads last values, or is "".
	Inexact string
}

// Rewrite makes the module at the root of tree read planned inputs, which the tools have no option for. References to variables
// and remote states become references to generated local values.
func Rewrite(tree fs.FS, tofu bool, in PlannedInputs) (Rewritten, error) {
	r := &rewriter{gen: generator{indexes: map[string]int{}}, sources: map[string][]byte{}, locals: map[string]hcl.Expression{},
		uses: map[string][]use{}, substitutes: map[string]substitute{}, edits: map[string][]edit{}, inputs: in}
	out := Rewritten{Files: map[string][]byte{}}
	for _, f := range listFiles(tree, ".", tofu) {
		data, err := fs.ReadFile(tree, f.path)
		if err != nil {
			return out, err
		}
		switch mentioned := in.mentionedIn(data); {
		case IsNativeFile(f.path):
			r.addFile(f.path, data)
		case mentioned:
			out.Inexact = f.path + " is in JSON syntax, so it is planned with last values"
		}
	}
	for _, v := range in.Variables {
		if err := r.substituteVariable(v); err != nil {
			return out, err
		}
	}
	overrides := r.substituteStates(in)
	if len(r.substitutes) == 0 {
		return out, nil
	}
	switch sources := r.replaceReferences(); {
	case len(sources) == 0:
	case in.KeepProviderSources:
		out.Inexact = "a provider configuration reads " + sources[0] + ", which is therefore planned with last values"
	default:
		out.Files["gitopsctr_providers.tf"] = r.providerGuard()
	}
	for name, edits := range r.edits {
		out.Files[name] = edited(r.sources[name], 0, edits)
	}
	out.Files["gitopsctr_planned.tf"], out.Files["zzzz_gitopsctr_override.tf"] = r.gen.file(), overrides
	return out, nil
}

func (in PlannedInputs) mentionedIn(source []byte) bool {
	return len(in.States) > 0 && bytes.Contains(source, []byte(remoteState)) ||
		slices.ContainsFunc(in.Variables, func(v PlannedVariable) bool { return bytes.Contains(source, []byte("var."+v.Name)) })
}

type rewriter struct {
	gen     generator
	inputs  PlannedInputs
	sources map[string][]byte
	edits   map[string][]edit // by file
	blocks  []*hclsyntax.Block
	// The other maps are by address, such as local.name.
	locals      map[string]hcl.Expression
	uses        map[string][]use
	substitutes map[string]substitute
}

// A use is a reference to an object.
type use struct {
	address string
	at      hcl.Range
	// static is set where the tool needs a known value.
	static bool
}

// A substitute holds the references that replace one to an object: with unknown values, and with last values.
type substitute struct{ unknown, last string }

type edit struct {
	at   hcl.Range
	text string
}

func (r *rewriter) addFile(name string, data []byte) {
	file, diagnostics := parse(name, data)
	body, ok := file.Body.(*hclsyntax.Body)
	if !ok || diagnostics.HasErrors() {
		return // the tool reports it
	}
	r.sources[name], r.blocks = data, append(r.blocks, body.Blocks...)
	for _, block := range body.Blocks {
		address := strings.Join(append([]string{block.Type}, block.Labels...), ".")
		switch block.Type {
		case "locals":
			for name, attribute := range block.Body.Attributes {
				r.locals["local."+name], r.uses["local."+name] = attribute.Expr, usesOf(attribute.Expr, false)
			}
			continue
		case "terraform", "variable", "moved", "removed":
			continue
		case "provider":
			address = block.Type
		}
		address = strings.TrimPrefix(address, "resource.")
		r.uses[address] = append(r.uses[address], usesIn(block)...)
	}
}

func usesIn(block *hclsyntax.Block) (uses []use) {
	for name, attribute := range block.Body.Attributes {
		if name != "depends_on" && name != "ignore_changes" { // they take no expressions
			uses = append(uses, usesOf(attribute.Expr, name == "count" && len(block.Labels) > 0 || block.Type == "import")...)
		}
	}
	for _, nested := range block.Body.Blocks {
		uses = append(uses, usesIn(nested)...)
	}
	return uses
}

func usesOf(e hcl.Expression, static bool) (uses []use) {
	for _, reference := range e.Variables() {
		length := 2
		if root := reference.RootName(); root == "data" || root == "ephemeral" {
			length = 3
		}
		if steps := stepsOf(reference); len(steps) >= length {
			uses = append(uses, use{strings.Join(steps[:length], "."), reference[:length].SourceRange(), static})
		}
	}
	return uses
}

// substitute defines the two expressions that replace an object. last may be the object itself.
func (r *rewriter) substitute(address, unknown, last string) {
	s := substitute{address, address}
	if last != address {
		s.last = r.gen.define("known."+address, last)
	}
	if s.unknown = s.last; r.inputs.ShowUnknown && unknown != last {
		s.unknown = r.gen.define(address, unknown)
	}
	if s.unknown != address {
		r.substitutes[address] = s
	}
}

func (r *rewriter) editsOf(uses []use, static bool) (edits []edit) {
	for _, u := range uses {
		switch s, substituted := r.substitutes[u.address]; {
		case !substituted:
		case static || u.static && r.inputs.KeepCounts:
			edits = append(edits, edit{u.at, s.last})
		default:
			edits = append(edits, edit{u.at, s.unknown})
		}
	}
	return edits
}

// source returns the rewritten text of an expression.
func (r *rewriter) source(e hcl.Expression, static bool) string {
	at := e.Range()
	return string(edited(at.SliceBytes(r.sources[at.Filename]), at.Start.Byte, r.editsOf(usesOf(e, false), static)))
}

// edited applies edits to the text that starts at an offset of their file.
func edited(text []byte, offset int, edits []edit) []byte {
	slices.SortFunc(edits, func(a, b edit) int { return b.at.Start.Byte - a.at.Start.Byte })
	for _, e := range slices.Compact(edits) {
		lines := strings.Repeat("\n", e.at.End.Line-e.at.Start.Line)
		text = slices.Concat(text[:e.at.Start.Byte-offset], []byte(e.text+lines), text[e.at.End.Byte-offset:])
	}
	return text
}
