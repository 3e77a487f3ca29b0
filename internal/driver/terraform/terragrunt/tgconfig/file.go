package tgconfig

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An evaluation is one pass over the configuration of a unit: its terragrunt.hcl, the files that this includes, and those that it reads
// with functions. While it computes their values, it records the files, environment variables and external commands that they use.
// Those records become the fields of the resulting Unit.
type evaluation struct {
	*Reader
	// unit is the unit's directory, and env holds the environment variables that are known.
	unit string
	env  map[string]string
	// ignoreDefaults makes get_env return an unknown value, instead of its default, for a variable that env lacks.
	ignoreDefaults bool
	// values are the values that a stack passes to the unit, or null.
	values cty.Value

	// The fields below collect the values for the Unit's fields of the same names. moduleDirs becomes Modules.
	variables                         map[string]string
	files, data, external, unresolved map[string]bool
	moduleDirs, decrypted, missing    map[string]bool

	// configurations are the results of read_terragrunt_config, by file.
	configurations map[string]cty.Value
}

func (r *Reader) newEvaluation(unit string, env map[string]string) *evaluation {
	return &evaluation{Reader: r, unit: unit, env: env, variables: map[string]string{}, files: map[string]bool{},
		data: map[string]bool{}, external: map[string]bool{}, unresolved: map[string]bool{}, moduleDirs: map[string]bool{},
		decrypted: map[string]bool{}, missing: map[string]bool{}, configurations: map[string]cty.Value{}}
}

// A file is one configuration file during an evaluation. The result of functions such as get_terragrunt_dir depends on the unit, so a
// file that several units include is parsed once, but evaluated for each of them.
type file struct {
	*evaluation
	path string
	// dir is the result of get_terragrunt_dir. For an included file, it is the directory of the file that includes it.
	dir string
	// name and strategy are the label and merge_strategy of the block that includes the file.
	name, strategy string
	includer       *file
	includes       []*file
	// autoinclude is the configuration that a stack adds to a generated unit, or null.
	autoinclude cty.Value

	body      *hclsyntax.Body
	functions map[string]function.Function
	locals    hclsyntax.Attributes
	evaluated map[string]cty.Value // locals
	value     cty.Value
}

// parsed is the result of parsing a configuration file.
type parsed struct {
	body *hclsyntax.Body
	// calls are the names of the functions that the file calls.
	calls []string
	err   error
}

// parse parses a file of the tree, and caches the result.
func (r *Reader) parse(name string) parsed {
	name = r.source(name)
	p, ok := r.syntax[name]
	if ok {
		return p
	}
	data, err := r.base.ReadFile(name)
	if err != nil {
		return parsed{err: fmt.Errorf("%s: no such file in the repository", name)}
	}
	r.syntax[name] = parseText(name, data)
	if tooDeep, ok := errors.AsType[*config.NestingError](r.syntax[name].err); ok {
		r.TooDeep = tooDeep
	}
	return r.syntax[name]
}

func parseText(name string, data []byte) (p parsed) {
	var diagnostics hcl.Diagnostics
	if path.Ext(name) == ".json" {
		p.body, diagnostics = parseJSON(name, data)
	} else {
		var syntax *hcl.File
		syntax, diagnostics = config.NativeFile.Parse(data, name, hcl.InitialPos)
		p.body, _ = syntax.Body.(*hclsyntax.Body)
	}
	if diagnostics.HasErrors() {
		if tooDeep, ok := diagnostics[0].Extra.(*config.NestingError); ok {
			return parsed{err: tooDeep}
		}
		return parsed{err: fmt.Errorf("%s line %d: %s", name, diagnostics[0].Subject.Start.Line, diagnostics[0].Summary)}
	}
	_ = hclsyntax.VisitAll(p.body, func(n hclsyntax.Node) hcl.Diagnostics { // the visitor returns no diagnostics
		if call, ok := n.(*hclsyntax.FunctionCallExpr); ok {
			p.calls = append(p.calls, call.Name)
		}
		return nil
	})
	return p
}

// open parses a file and records it as read, without evaluating it. dir becomes the result of get_terragrunt_dir in it.
func (e *evaluation) open(name, dir string) (*file, error) {
	p := e.parse(name)
	if p.err != nil {
		return nil, p.err
	}
	e.files[name] = true
	return e.newFile(name, dir, p), nil
}

func (e *evaluation) newFile(name, dir string, p parsed) *file {
	f := &file{evaluation: e, path: name, dir: dir, body: p.body, locals: hclsyntax.Attributes{}, evaluated: map[string]cty.Value{},
		functions: map[string]function.Function{}}
	for _, call := range p.calls {
		if _, defined := f.functions[call]; !defined {
			f.functions[call] = f.function(call)
		}
	}
	for _, block := range f.blocks("locals") {
		maps.Copy(f.locals, block.Body.Attributes)
	}
	return f
}

// load opens and evaluates a file.
func (e *evaluation) load(name string) (*file, error) {
	f, err := e.open(name, path.Dir(name))
	if err != nil {
		return nil, err
	}
	return f, f.evaluateAll()
}

// evaluateAll evaluates a file and the files that it includes. Terragrunt allows one level of includes.
func (f *file) evaluateAll() error {
	for _, block := range f.blocks("include") {
		settings := f.bodyValue(block.Body)
		matches := f.read("include", text(field(settings, "path")), f.dir)
		if len(matches) != 1 {
			return fmt.Errorf("%s line %d: the included file is not in the repository", f.source(f.path), block.TypeRange.Start.Line)
		}
		included, err := f.open(matches[0], f.dir)
		if err != nil {
			return err
		}
		included.includer = f
		included.name = strings.Join(block.Labels, "")
		included.strategy = text(field(settings, "merge_strategy"))
		f.includes = append(f.includes, included)
	}
	for _, each := range append(slices.Clone(f.includes), f) {
		each.value = each.bodyValue(each.body)
	}
	return nil
}

func (f *file) blocks(kind string) []*hclsyntax.Block {
	return slices.DeleteFunc(slices.Clone(f.body.Blocks), func(b *hclsyntax.Block) bool { return b.Type != kind })
}

// bodyValue evaluates a body to an object. A block becomes a field, and labelled blocks become an object by label, so the block
// and attribute forms of a setting look alike.
func (f *file) bodyValue(body *hclsyntax.Body) cty.Value {
	values := map[string]cty.Value{}
	for name, attribute := range body.Attributes {
		values[name] = f.evaluate(attribute.Expr)
	}
	for _, block := range body.Blocks {
		value := f.bodyValue(block.Body)
		if block.Type == "dependency" { // only a run can read the outputs and inputs of another unit
			value = overlay(value, cty.ObjectVal(map[string]cty.Value{"outputs": cty.DynamicVal, "inputs": cty.DynamicVal}), 1)
		}
		for _, label := range slices.Backward(block.Labels) {
			value = cty.ObjectVal(map[string]cty.Value{label: value})
		}
		if earlier, ok := values[block.Type]; ok {
			value = overlay(earlier, value, 1)
		}
		values[block.Type] = value
	}
	return cty.ObjectVal(values)
}

// evaluate returns the value of an expression. The parts that cannot be computed are unknown.
func (f *file) evaluate(expression hcl.Expression) cty.Value {
	names := map[string]cty.Value{}
	locals := map[string]cty.Value{}
	for _, traversal := range expression.Variables() {
		root := traversal.RootName()
		if _, known := names[root]; !known {
			names[root] = f.variable(root)
		}
		if root == "local" && len(traversal) > 1 {
			if step, ok := traversal[1].(hcl.TraverseAttr); ok {
				locals[step.Name] = f.local(step.Name)
			}
		}
	}
	names["local"] = cty.ObjectVal(locals)
	value, diagnostics := expression.Value(&hcl.EvalContext{Variables: names, Functions: f.functions})
	if diagnostics.HasErrors() && value.IsKnown() && value.Type() == cty.String {
		// A string template may leave out the parts that failed, so its result would be wrong.
		return cty.DynamicVal
	}
	return value
}

func (f *file) local(name string) cty.Value {
	if _, ok := f.evaluated[name]; !ok {
		f.evaluated[name] = cty.DynamicVal // ends a cycle
		if attribute := f.locals[name]; attribute != nil {
			f.evaluated[name] = f.evaluate(attribute.Expr)
		}
	}
	return f.evaluated[name]
}

// variable returns the value of the first name in a reference, for the names include, feature, unit, stack and values. Any other name,
// such as dependency, has an unknown value.
func (f *file) variable(name string) cty.Value {
	values := map[string]cty.Value{}
	switch name {
	case "include":
		for _, included := range f.includes {
			if included.name == "" {
				return included.value
			}
			values[included.name] = included.value
		}
	case "feature":
		return f.features()
	case "unit", "stack":
		return f.componentPaths(name)
	case "values":
		if !f.values.IsNull() {
			return f.values
		}
		if at := path.Join(f.unit, valuesFile); f.exists(at) {
			return f.readConfig(at)
		}
		f.unresolved[valuesFile] = true
		return cty.DynamicVal
	default:
		return cty.DynamicVal
	}
	return cty.ObjectVal(values)
}

// features returns the defaults of the feature flags. A default in the including file overrides one in an included file.
func (f *file) features() cty.Value {
	values := map[string]cty.Value{}
	root := cmp.Or(f.includer, f)
	for _, each := range append(slices.Clone(root.includes), root) {
		for _, block := range each.blocks("feature") {
			value := cty.DynamicVal
			if attribute := block.Body.Attributes["default"]; attribute != nil && len(attribute.Expr.Variables()) == 0 {
				value = each.evaluate(attribute.Expr)
			}
			values[strings.Join(block.Labels, "")] = cty.ObjectVal(map[string]cty.Value{"value": value})
		}
	}
	return cty.ObjectVal(values)
}

// readConfig returns the merged configuration of an existing file, as read_terragrunt_config does. It caches the result.
func (e *evaluation) readConfig(name string) cty.Value {
	if cached, ok := e.configurations[name]; ok {
		return cached
	}
	e.configurations[name] = cty.DynamicVal // ends a cycle
	f, err := e.load(name)
	if err != nil {
		return cty.DynamicVal // Terragrunt reports a malformed file
	}
	e.configurations[name] = f.merged()
	return e.configurations[name]
}
