package config

import (
	"bytes"
	"io/fs"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// PlannedInputs are the inputs that a module will have once its producers, the Units whose outputs it reads, are applied. Parts of them
// may be unknown until then.
type PlannedInputs struct {
	Variables []PlannedVariable
	States    []PlannedState
	// EmptyState is the path of a state file without outputs.
	EmptyState string
	// ShowUnknown makes the plan use unknown values even for inputs whose last applied value is known.
	ShowUnknown bool
	// KeepCounts makes count and the other arguments of needsKnownValue use the last applied values despite ShowUnknown.
	KeepCounts bool
	// KeepInstances extends KeepCounts to for_each, and to the local values and data sources that those arguments read.
	KeepInstances bool
	// KeepProviderSources keeps the last applied values for the resources and modules that a provider configuration reads.
	KeepProviderSources bool
}

// Rewritten is the result of Rewrite.
type Rewritten struct {
	// Files are the changed and added files, by name. Line numbers are preserved.
	Files map[string][]byte
	// Inexact explains which part of the module still reads the last applied values, or is "".
	Inexact string
}

// Rewrite returns the changes to the module at the root of tree that make a plan use the planned inputs. It writes no file.
//
// Terraform and OpenTofu have no option for passing an unknown value. Rewrite therefore generates local values whose expressions are
// unknown during a plan, and replaces the references to variables and remote states with them. For example,
//
//	vpc_id = var.vpc_id
//
// becomes
//
//	vpc_id = local.gitopsctr_var_vpc_id
//
// and the plan shows vpc_id as "known after apply".
func Rewrite(tree fs.FS, tofu bool, in PlannedInputs) (Rewritten, error) {
	r := newRewriter(in)
	out := Rewritten{Files: map[string][]byte{}}
	for _, f := range listFiles(tree, ".", tofu) {
		data, err := fs.ReadFile(tree, f.path)
		if err != nil {
			return out, err
		}
		switch {
		case IsNativeFile(f.path):
			r.addFile(f.path, data)
		case in.mentionedIn(data):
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
	if sources := r.replaceReferences(); len(sources) > 0 {
		if in.KeepProviderSources {
			out.Inexact = "a provider configuration reads " + sources[0] + ", which is therefore planned with last values"
		} else {
			out.Files["gitopsctr_providers.tf"] = r.providerGuard()
		}
	}
	for name, edits := range r.edits {
		out.Files[name] = edited(r.sources[name], 0, edits)
	}
	out.Files["gitopsctr_planned.tf"] = r.gen.file()
	out.Files["zzzz_gitopsctr_override.tf"] = overrides
	return out, nil
}

// mentionedIn reports whether the text of a file may refer to a planned variable or state.
func (in PlannedInputs) mentionedIn(source []byte) bool {
	if len(in.States) > 0 && bytes.Contains(source, []byte(remoteState)) {
		return true
	}
	return slices.ContainsFunc(in.Variables, func(v PlannedVariable) bool { return bytes.Contains(source, []byte("var."+v.Name)) })
}

// A rewriter is the working state of one call of Rewrite. An object is anything that an expression can refer to, and its address is
// the text of such a reference: var.name, local.name, data.TYPE.NAME or TYPE.NAME.
type rewriter struct {
	gen    generator
	inputs PlannedInputs
	// sources and edits hold the text of each file and the changes to it, by file name.
	sources map[string][]byte
	edits   map[string][]edit
	// blocks are the top-level blocks of all files.
	blocks []*hclsyntax.Block
	// locals holds the expression of each local value, by address.
	locals map[string]hcl.Expression
	// uses holds the references in each object, by its address. All provider blocks share the address "provider".
	uses map[string][]use
	// substitutes holds the replacements for references to an object, by its address.
	substitutes map[string]substitute
}

func newRewriter(in PlannedInputs) *rewriter {
	return &rewriter{gen: generator{indexes: map[string]int{}}, sources: map[string][]byte{}, locals: map[string]hcl.Expression{},
		uses: map[string][]use{}, substitutes: map[string]substitute{}, edits: map[string][]edit{}, inputs: in}
}

// A use is a reference to an object.
type use struct {
	address string
	at      hcl.Range
	// static reports that the reference is in an argument, such as count, for which the tool needs a known value.
	static bool
}

// A substitute holds the two expressions that can replace a reference to an object. unknown has the planned value with its unknown
// parts. last has the last applied values in place of those parts.
type substitute struct{ unknown, last string }

// An edit replaces a range of a file with text.
type edit struct {
	at   hcl.Range
	text string
}

// addFile parses a file, and records its blocks and the references in them.
func (r *rewriter) addFile(name string, data []byte) {
	file, diagnostics := parse(name, data)
	body, ok := file.Body.(*hclsyntax.Body)
	if !ok || diagnostics.HasErrors() {
		return // the tool reports it
	}
	r.sources[name] = data
	r.blocks = append(r.blocks, body.Blocks...)
	for _, block := range body.Blocks {
		address := strings.Join(append([]string{block.Type}, block.Labels...), ".")
		switch block.Type {
		case "locals":
			for name, attribute := range block.Body.Attributes {
				r.locals["local."+name] = attribute.Expr
				r.uses["local."+name] = usesOf(attribute.Expr, false)
			}
			continue
		case "terraform", "variable", "moved", "removed":
			continue
		case "provider":
			address = block.Type
		}
		address = strings.TrimPrefix(address, "resource.")
		r.uses[address] = append(r.uses[address], r.usesIn(block)...)
	}
}

// usesIn returns the references in a block and in its nested blocks.
func (r *rewriter) usesIn(block *hclsyntax.Block) (uses []use) {
	for name, attribute := range block.Body.Attributes {
		if name == "depends_on" || name == "ignore_changes" {
			continue // they take no expressions
		}
		decidesKeys := name == "for_each" && block.Type != "dynamic" && len(block.Labels) > 0
		static := needsKnownValue(block, name) || (decidesKeys && r.inputs.KeepInstances)
		uses = append(uses, usesOf(attribute.Expr, static)...)
	}
	for _, nested := range block.Body.Blocks {
		uses = append(uses, r.usesIn(nested)...)
	}
	return uses
}

// needsKnownValue reports whether the tool rejects an unknown value in an argument. The values of for_each may be unknown, so it is not
// among them.
func needsKnownValue(block *hclsyntax.Block, argument string) bool {
	switch block.Type {
	case "import":
		return true
	case "lifecycle":
		return argument == "enabled" || argument == "prevent_destroy"
	case "action_trigger":
		return argument == "condition"
	case "module":
		return argument == "count" || argument == "source" || argument == "version"
	}
	return argument == "count" && len(block.Labels) > 0
}

// usesOf returns the references in an expression. Each covers only the address, without the attributes that follow it.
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

// substitute registers the two expressions that replace the references to an object, and defines a local value for each that is needed.
// If last is the object's own address, references that need the last value stay as they are. Without ShowUnknown, all references get
// last.
func (r *rewriter) substitute(address, unknown, last string) {
	s := substitute{address, address}
	if last != address {
		s.last = r.gen.define("known."+address, last)
	}
	s.unknown = s.last
	if r.inputs.ShowUnknown && unknown != last {
		s.unknown = r.gen.define(address, unknown)
	}
	if s.unknown != address {
		r.substitutes[address] = s
	}
}

// editsOf returns the edits that replace the references to substituted objects. If static is true, all of them get the last values.
func (r *rewriter) editsOf(uses []use, static bool) (edits []edit) {
	for _, u := range uses {
		s, substituted := r.substitutes[u.address]
		if !substituted {
			continue
		}
		text := s.unknown
		if static || (u.static && r.inputs.KeepCounts) {
			text = s.last
		}
		edits = append(edits, edit{u.at, text})
	}
	return edits
}

// source returns the rewritten text of an expression.
func (r *rewriter) source(e hcl.Expression, static bool) string {
	at := e.Range()
	return string(edited(at.SliceBytes(r.sources[at.Filename]), at.Start.Byte, r.editsOf(usesOf(e, false), static)))
}

// edited applies edits to text, which starts at the given byte offset of their file. It keeps the number of lines, so that
// diagnostics still point to the user's source.
func edited(text []byte, offset int, edits []edit) []byte {
	slices.SortFunc(edits, func(a, b edit) int { return b.at.Start.Byte - a.at.Start.Byte })
	for _, e := range slices.Compact(edits) {
		lines := strings.Repeat("\n", e.at.End.Line-e.at.Start.Line)
		text = slices.Concat(text[:e.at.Start.Byte-offset], []byte(e.text+lines), text[e.at.End.Byte-offset:])
	}
	return text
}
