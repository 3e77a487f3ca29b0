package adopt

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An inputReader converts one input of a rendered Terragrunt unit. The rendered file holds only the input's current value, so the
// reader also looks at its expression in the HCL source. If that is dependency.vpc.outputs.id, the Unit gets a fromReceipt reference to
// the output id of the Unit vpc, and so follows later changes.
//
// The methods get a reference as its steps, such as ["dependency", "vpc", "outputs", "id"].
type inputReader struct {
	instances instanceSet
	unit      *instance
	// secret is true if the input uses a sensitive output, which no Receipt holds.
	secret bool
	// mixed are the outputs that the input uses in a way that no reference can express, for example inside a string template.
	mixed []string
}

const noteFixedInput = "the input is not a plain output of a Unit, so the document holds its current value. " +
	"To follow changes, compute it in the module from a variable or from terraform_remote_state"

// readRenderedInputs turns the inputs of a converted Terragrunt unit into the variables of its Unit. It drops the inputs that the
// module does not declare, which Terraform has always ignored.
func (l linker) readRenderedInputs(in *instance) {
	expressions := map[string]map[string]config.Expression{} // by file, then by input
	overriding := in.values()                                // Terragrunt passes inputs as TF_VAR_, so var files and --var win
	inputs := renderedField(in.rendered.document, "inputs")
	for _, name := range inputs.Keys() {
		declared, ok := in.module.Variable(name)
		if _, overridden := overriding[name]; !ok || overridden {
			continue
		}
		file := path.Join(in.home, "terragrunt.hcl")
		if from := inputs.Path(name, "metadata", "found_in_file").Str(); from != "" {
			file = inTree(in.tree, from)
		}
		if expressions[file] == nil {
			expressions[file] = config.TerragruntInputs(in.tree, file)
		}
		reader := inputReader{instances: l.instanceSet, unit: in}
		expression, written := expressions[file][name]
		if !written {
			expression = reader.mergedOutput(name)
		}
		value := reader.value(expression, renderedField(inputs, name))
		if declared.Type == "" && slices.Contains([]document.Kind{document.Bool, document.Int, document.Float}, value.Kind) {
			// Terragrunt passes inputs as TF_VAR_ variables, which Terraform reads as strings if the variable has no type. Keep that type.
			value = document.NewString(string(document.CanonicalJSON(value)))
		}
		stored := in.setVariable(name, value, reader.secret)
		if stored && len(reader.mixed) > 0 {
			in.remarks.Add(noteFixedInput, in.place(name+" from "+wording.All(reader.mixed)))
		}
	}
}

// value returns the rendered value of an expression, with references in place of the parts that are plain outputs of a dependency.
// The expression and the value differ in shape if the file has changed since it was rendered; the value is then kept.
func (r *inputReader) value(e config.Expression, value *document.Node) *document.Node {
	switch {
	case e.Plain:
		if reference := r.reference(e.References[0]); reference != nil {
			return reference
		}
	case e.Fields != nil && value.Kind == document.Map:
		return rewritten(value, func(i int, child *document.Node) *document.Node {
			return r.value(e.Fields[value.Fields()[i].Key], child)
		})
	case e.Items != nil && len(value.Items()) == len(e.Items):
		return rewritten(value, func(i int, child *document.Node) *document.Node { return r.value(e.Items[i], child) })
	}
	for _, steps := range e.References {
		if len(steps) > 0 && steps[0] == "dependency" {
			r.secret = r.secret || r.isSecret(steps)
			r.mixed = lists.AppendNew(r.mixed, strings.Join(steps, "."))
		}
	}
	return value
}

// mergedOutput returns an expression for an input that has none of its own. Such an input may come from merging all outputs of a
// dependency, so the expression refers to each dependency that has an output of this name.
func (r *inputReader) mergedOutput(input string) (e config.Expression) {
	for _, name := range renderedField(r.unit.rendered.document, "dependency").Keys() {
		if producer := r.dependency(name); producer != nil {
			if _, declared := producer.module.Output(input); declared {
				e.References = append(e.References, []string{"dependency", name, "outputs", input})
			}
		}
	}
	return e
}

// isSecret reports whether dependency.NAME.outputs[.OUTPUT] includes a sensitive output.
func (r *inputReader) isSecret(steps []string) bool {
	if len(steps) < 3 {
		return false
	}
	producer := r.dependency(steps[1])
	return producer != nil && slices.ContainsFunc(producer.module.Outputs, func(o config.Output) bool {
		return o.Secret && (len(steps) == 3 || o.Name == steps[3])
	})
}

// reference converts dependency.NAME.outputs.OUTPUT, or a part of it. It returns nil if no Receipt can provide the value.
func (r *inputReader) reference(steps []string) *document.Node {
	if len(steps) < 4 || steps[0] != "dependency" || steps[2] != "outputs" {
		return nil
	}
	producer := r.dependency(steps[1])
	if producer == nil || !producer.canObserve(steps[3]) {
		return nil
	}
	d := r.unit.dependOn(producer)
	if d == nil {
		return nil
	}
	d.referenced = true
	producer.observed = lists.AppendNew(producer.observed, steps[3])
	pointer := ""
	for _, step := range steps[3:] {
		pointer += "/" + document.PointerToken(step)
	}
	reference := document.NewMap(document.NewField("unit", document.NewString(producer.name)),
		document.NewField("pointer", document.NewString("/outputs"+pointer)))
	if from := r.unit.environmentOf(producer); from != "" {
		reference = reference.With("environment", document.NewString(from))
	}
	mocks := renderedField(r.unit.rendered.document, "dependency", steps[1]).Get("mock_outputs")
	mock, _ := mocks.At(pointer) // nil if the output has no mock
	if !mock.IsNull() {
		reference = reference.With("dryFallback", mock)
	}
	return document.NewMap(document.NewField("fromReceipt", reference))
}

// dependency returns the instance that a dependency block names, or nil.
func (r *inputReader) dependency(name string) *instance {
	return r.instances.terragruntUnitAt(r.unit, renderedField(r.unit.rendered.document, "dependency", name).Get("config_path").Str())
}
