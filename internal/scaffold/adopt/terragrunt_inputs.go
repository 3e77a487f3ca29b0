package adopt

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclparse"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An inputReader puts references in the places of an input where its expression reads the outputs of other units. Terragrunt tells only what
// they are now.
type inputReader struct {
	unit  *root
	roots []*root
	// read are the outputs that are referred to, by the root that has them.
	read map[*root][]string
	// secret tells that the input has a sensitive output, which no Receipt holds.
	secret bool
	// mixed are the outputs that the input is worked out from, so that no reference can take its place.
	mixed []string
}

// readInputs makes variables of the unit's inputs, as far as the module declares them: Terragrunt gives some to all modules, and Terraform passes
// over what one does not know.
func (r *root) readInputs(roots []*root, read map[*root][]string) (notes []string) {
	expressions := map[string]map[string]hclsyntax.Expression{}
	inputs := told(r.terragrunt.rendered, "inputs")
	for _, name := range membersOf(inputs) {
		declared, ok := r.module.Variable(name)
		if !ok {
			continue
		}
		file := path.Join(r.home, "terragrunt.hcl")
		if from := inputs.Path(name, "metadata", "found_in_file").Str(); from != "" {
			file = here(r.tree, from)
		}
		if expressions[file] == nil {
			expressions[file] = r.inputExpressions(file)
		}
		in := inputReader{unit: r, roots: roots, read: read}
		value := in.value(expressions[file][name], told(inputs, name))
		if declared.Type == "" && slices.Contains([]document.Kind{document.Bool, document.Int, document.Float}, value.Kind) {
			value = document.NewString(string(document.CanonicalJSON(value))) // it came as TF_VAR_, which is text where no type says otherwise
		}
		if given := r.give(name, value, in.secret); !given {
			continue
		}
		if len(in.mixed) > 0 {
			notes = append(notes, fmt.Sprintf("%s: the input %s comes of %s, which is no whole output of another Unit of %s, so the document has its value of now; "+
				"to follow it, let the module work it out, from a variable or with terraform_remote_state", r.home, name,
				wording.All(in.mixed), r.environment))
		}
	}
	return notes
}

// inputExpressions are the expressions of a file's inputs by their names, nil where they cannot be read.
func (r *root) inputExpressions(file string) map[string]hclsyntax.Expression {
	found := map[string]hclsyntax.Expression{}
	data, err := r.tree.ReadFile(file)
	if err != nil {
		return found
	}
	parsed, _ := hclparse.NewParser().ParseHCL(data, file)
	if parsed == nil {
		return found
	}
	if body, ok := parsed.Body.(*hclsyntax.Body); ok && body.Attributes["inputs"] != nil {
		members(body.Attributes["inputs"].Expr, found)
	}
	return found
}

// members finds the members of an object, or of objects that are merged.
func members(expression hclsyntax.Expression, found map[string]hclsyntax.Expression) {
	switch e := expression.(type) {
	case *hclsyntax.ObjectConsExpr:
		for _, item := range e.Items {
			if key, diagnostics := item.KeyExpr.Value(nil); !diagnostics.HasErrors() && key.Type() == cty.String && key.IsKnown() && !key.IsNull() {
				found[key.AsString()] = item.ValueExpr
			}
		}
	case *hclsyntax.FunctionCallExpr:
		if e.Name == "merge" {
			for _, arg := range e.Args {
				members(arg, found)
			}
		}
	}
}

// value is what stands in the document for an expression and its value.
func (in *inputReader) value(expression hclsyntax.Expression, value *document.Node) *document.Node {
	switch e := expression.(type) {
	case nil:
		return value
	case *hclsyntax.TemplateWrapExpr:
		return in.value(e.Wrapped, value)
	case *hclsyntax.ParenthesesExpr:
		return in.value(e.Expression, value)
	case *hclsyntax.ScopeTraversalExpr:
		if reference := in.reference(e.Traversal); reference != nil {
			return reference
		}
	case *hclsyntax.ObjectConsExpr:
		below := map[string]hclsyntax.Expression{}
		if members(e, below); value.Kind != document.Map {
			return value // the file has changed since it was rendered
		}
		return rewritten(value, func(i int, child *document.Node) *document.Node { return in.value(below[value.Fields()[i].Key], child) })
	case *hclsyntax.TupleConsExpr:
		if value.Kind != document.List || len(value.Items()) != len(e.Exprs) {
			return value // as above
		}
		return rewritten(value, func(i int, child *document.Node) *document.Node { return in.value(e.Exprs[i], child) })
	}
	for _, t := range expression.Variables() {
		if t.RootName() != "dependency" {
			continue
		}
		steps := stepsOf(t)
		in.secret = in.secret || in.isSecret(steps)
		if name := strings.Join(steps, "."); !slices.Contains(in.mixed, name) {
			in.mixed = append(in.mixed, name)
		}
	}
	return value
}

// isSecret tells whether dependency.NAME.outputs, or one of them, has a sensitive output.
func (in *inputReader) isSecret(steps []string) bool {
	if len(steps) < 3 {
		return false
	}
	producer := in.dependency(steps[1])
	return producer != nil && slices.ContainsFunc(producer.module.Outputs, func(o config.Output) bool {
		return o.Secret && (len(steps) == 3 || o.Name == steps[3])
	})
}

// reference takes the place of dependency.NAME.outputs.OUTPUT and of parts of that. It is nil for outputs that no Receipt of the environment has.
func (in *inputReader) reference(t hcl.Traversal) *document.Node {
	steps := stepsOf(t)
	if len(steps) < 4 || steps[0] != "dependency" || steps[2] != "outputs" {
		return nil
	}
	producer := in.dependency(steps[1])
	if producer == nil || producer.environment != in.unit.environment || !producer.offers(steps[3]) {
		return nil
	}
	in.read[producer] = append(in.read[producer], steps[3])
	pointer := ""
	for _, step := range steps[3:] {
		pointer += "/" + document.PointerToken(step)
	}
	reference := document.NewMap(document.NewField("unit", document.NewString(producer.name)),
		document.NewField("pointer", document.NewString("/outputs"+pointer)))
	if mock, err := told(in.unit.terragrunt.rendered, "dependency",
		steps[1]).Get("mock_outputs").At(pointer); err == nil && !mock.IsNull() {
		reference = reference.With("dryFallback", mock)
	}
	return document.NewMap(document.NewField("fromReceipt", reference))
}

// dependency is the root that a dependency block names, nil when it is none of the repository.
func (in *inputReader) dependency(name string) *root {
	dir := strings.TrimSuffix(told(in.unit.terragrunt.rendered, "dependency", name).Get("config_path").Str(), "/terragrunt.hcl")
	if filepath.IsAbs(dir) {
		dir = here(in.unit.tree, dir)
	} else {
		dir = path.Join(in.unit.home, filepath.ToSlash(dir))
	}
	for _, r := range in.roots {
		if r.terragrunt != nil && r.home == dir {
			return r
		}
	}
	return nil
}

// stepsOf are the names and indexes of a traversal, as far as there are only such.
func stepsOf(t hcl.Traversal) (steps []string) {
	for _, step := range t {
		switch s := step.(type) {
		case hcl.TraverseRoot:
			steps = append(steps, s.Name)
		case hcl.TraverseAttr:
			steps = append(steps, s.Name)
		case hcl.TraverseIndex:
			key, err := convert.Convert(s.Key, cty.String)
			if err != nil {
				return nil
			}
			steps = append(steps, key.AsString())
		}
	}
	return steps
}
