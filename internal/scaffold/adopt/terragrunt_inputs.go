package adopt

import (
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// An inputReader replaces the parts of an input that read another unit's outputs with references. The rendered configuration
// holds only their current values.
type inputReader struct {
	adoption *adoption
	unit     *instance
	// secret is true if the input uses a sensitive output, which no Receipt holds.
	secret bool
	// mixed are the outputs that the input uses in a way that no reference can express.
	mixed []string
}

const noteFixedInput = "the input is not a plain output of a Unit, so the document holds its current value. " +
	"To follow changes, compute it in the module from a variable or from terraform_remote_state"

// readTerragruntInputs converts the inputs that the module declares to variables. Terraform ignored the others.
func (a *adoption) readTerragruntInputs(r *instance) {
	expressions := map[string]map[string]hclsyntax.Expression{}
	inputs := renderedField(r.terragrunt.rendered, "inputs")
	for _, name := range fieldNames(inputs) {
		declared, ok := r.module.Variable(name)
		if !ok || slices.ContainsFunc(r.variables, func(v scaffold.Variable) bool { return v.Name == name }) { // --var wins
			continue
		}
		file := path.Join(r.home, "terragrunt.hcl")
		if from := inputs.Path(name, "metadata", "found_in_file").Str(); from != "" {
			file = inTree(r.tree, from)
		}
		if expressions[file] == nil {
			expressions[file] = r.inputExpressions(file)
		}
		in := inputReader{adoption: a, unit: r}
		value := in.value(expressions[file][name], renderedField(inputs, name))
		if declared.Type == "" && slices.Contains([]document.Kind{document.Bool, document.Int, document.Float}, value.Kind) {
			value = document.NewString(string(document.CanonicalJSON(value))) // Terragrunt passes TF_VAR_, which is a string for an untyped variable
		}
		if r.setVariable(name, value, in.secret) && len(in.mixed) > 0 {
			r.remarks.add(noteFixedInput, r.place(name+" from "+wording.All(in.mixed)))
		}
	}
}

// inputExpressions returns the expressions of a file's inputs by name.
func (r *root) inputExpressions(file string) map[string]hclsyntax.Expression {
	found := map[string]hclsyntax.Expression{}
	parsed, _ := r.parse(file)
	if body, ok := parsed.(*hclsyntax.Body); ok && body.Attributes["inputs"] != nil {
		collectFields(body.Attributes["inputs"].Expr, found)
	}
	return found
}

// collectFields collects the fields of an object, or of the arguments of merge.
func collectFields(expression hclsyntax.Expression, found map[string]hclsyntax.Expression) {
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
				collectFields(arg, found)
			}
		}
	}
}

// value returns the document value for an expression and its rendered value.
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
		if collectFields(e, below); value.Kind != document.Map {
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

// isSecret reports whether dependency.NAME.outputs[.OUTPUT] includes a sensitive output.
func (in *inputReader) isSecret(steps []string) bool {
	if len(steps) < 3 {
		return false
	}
	producer := in.dependency(steps[1])
	return producer != nil && slices.ContainsFunc(producer.module.Outputs, func(o config.Output) bool {
		return o.Secret && (len(steps) == 3 || o.Name == steps[3])
	})
}

// reference converts dependency.NAME.outputs.OUTPUT, or a part of it. It returns nil if no Receipt can provide the value.
func (in *inputReader) reference(t hcl.Traversal) *document.Node {
	steps := stepsOf(t)
	if len(steps) < 4 || steps[0] != "dependency" || steps[2] != "outputs" {
		return nil
	}
	producer := in.dependency(steps[1])
	if producer == nil || !producer.canObserve(steps[3]) {
		return nil
	}
	d := in.unit.dependOn(producer)
	if d == nil {
		return nil
	}
	d.referenced, producer.observed = true, appendNew(producer.observed, steps[3])
	pointer := ""
	for _, step := range steps[3:] {
		pointer += "/" + document.PointerToken(step)
	}
	reference := document.NewMap(document.NewField("unit", document.NewString(producer.name)),
		document.NewField("pointer", document.NewString("/outputs"+pointer)))
	if from := in.unit.environmentOf(producer); from != "" {
		reference = reference.With("environment", document.NewString(from))
	}
	if mock, err := renderedField(in.unit.terragrunt.rendered, "dependency",
		steps[1]).Get("mock_outputs").At(pointer); err == nil && !mock.IsNull() {
		reference = reference.With("dryFallback", mock)
	}
	return document.NewMap(document.NewField("fromReceipt", reference))
}

// dependency returns the instance that a dependency block names, or nil.
func (in *inputReader) dependency(name string) *instance {
	return in.adoption.terragruntUnitAt(in.unit, renderedField(in.unit.terragrunt.rendered, "dependency", name).Get("config_path").Str())
}

// stepsOf returns the names and indexes of a traversal.
func stepsOf(t hcl.Traversal) (steps []string) {
	for _, step := range t {
		switch s := step.(type) {
		case hcl.TraverseRoot:
			steps = append(steps, s.Name)
		case hcl.TraverseAttr:
			steps = append(steps, s.Name)
		case hcl.TraverseIndex:
			key, err := convert.Convert(s.Key, cty.String)
			if err != nil || key.IsNull() || !key.IsKnown() {
				return nil
			}
			steps = append(steps, key.AsString())
		}
	}
	return steps
}
