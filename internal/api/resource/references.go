package resource

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// This file holds the grammar of references (docs/spec/units.md). Package expression evaluates them.

// The shapes of values that may contain references.
var (
	// unitReference is a reference in a Unit, such as {fromReceipt: {unit: net, pointer: /outputs/id}}.
	unitReference = newReference(false)
	// referenceOrText is a string, or a reference in its place.
	referenceOrText = shape.OrReference(shape.AnyText, unitReference)
	// unitBindings is a mapping whose values may hold references: Terraform variables, Helm values.
	unitBindings = &shape.Shape{Kind: shape.BindingsKind, Name: "bindings", Reference: unitReference,
		Doc: "A mapping in which a value, at any depth, may be a reference such as {fromReceipt: {unit: net, pointer: /outputs/id}}."}
	// stackTemplated is a whole Unit spec in a StackTemplate, where fromParameter may appear anywhere.
	stackTemplated = &shape.Shape{Kind: shape.BindingsKind, Name: "templatedSpec", AnyKind: true, Reference: newReference(true),
		SpecOf: func(kind string) *shape.Shape { return shapesOf(kind).authored },
		Doc:    "The spec of the Unit. Everywhere in it a value may be {fromParameter: {name: NAME}}; other references as in a Unit."}
)

// newReference returns the shape of a reference, whose dryFallback may contain further references. With parameters, it also accepts
// fromParameter and ${{ }}, as a StackTemplate does.
func newReference(parameters bool) *shape.Shape {
	text := shape.Text
	if parameters {
		text = interpolated
	}
	template := &shape.Shape{Kind: shape.TemplateKind, Name: "template", Doc: "Any value; a mapping in it may be a reference."}
	fallback := shape.Omitted("dryFallback", template,
		"The value to use in dry runs while the referenced value is not available. It may hold references itself.")
	format := shape.Added("format", text(formatText),
		"A string in which each {} stands for the value or its dryFallback, for example postgres://{}:5432/orders. "+
			"The value must be a string, a number or a boolean.")
	environment := shape.Added("environment", text(NameRule), "The environment of that Unit. Default: this environment.")
	at := func(what, example string) shape.Field {
		return shape.Default("pointer", text(jsonPointer), document.NewString(""),
			"JSON Pointer into "+what+", for example "+example+"; empty is the whole value.")
	}
	inArtifact := at("the artifact document", "/images/app/uri")
	inArtifact.Shape = shape.Widened(shape.Text(storedPointer), inArtifact.Shape)
	inReceipt := at("status.result of the Unit's Receipt", "/outputs/id")
	inReceipt.Shape = text(receiptPointer)
	ref := shape.Union("A reference to a value in another document. It must be the only key of its mapping.", "",
		shape.Case("fromReceipt", shape.Object("Reads a Unit's recorded result, such as a Terraform output.",
			shape.Required("fromReceipt", shape.Object("", environment,
				shape.Required("unit", text(QualifiedNameRule), "The Unit that is read: NAME, or STACK/NAME."),
				inReceipt, format, fallback), "A value from the Receipt of another Unit."))),
		shape.Case("fromArtifact", shape.Object("A value from an artifact that a Unit published.",
			shape.Required("fromArtifact", shape.Object("", environment,
				shape.Required("unit", text(QualifiedNameRule), "The Unit that publishes the artifact: NAME, or STACK/NAME."),
				artifactSelector("name", text(QualifiedNameRule), "The name of the artifact, for example containers."),
				artifactSelector("apiVersion", text(apiVersion), "The API version of the artifact, artifact.gitopsctr.io/v1."),
				artifactSelector("kind", text(kindName), "The kind of the artifact: ContainerImages or FrontendBundle."),
				inArtifact, format, fallback), "A value from an artifact of another Unit."))),
		shape.Case("fromPromotion", shape.Object("A value from the source environment of a promotion.",
			shape.Required("fromPromotion", shape.Object("",
				shape.Omitted("unit", text(QualifiedNameRule), "The Unit of the source environment; this Unit when absent."),
				shape.Added("artifact", text(QualifiedNameRule),
					"Reads this artifact of the Unit, for example containers, instead of its spec."),
				shape.Omitted("pointer", text(jsonPointer),
					"JSON Pointer into its spec; the place of this reference when absent."), fallback),
				"Reads a Unit in the source environment of a promotion."))),
		shape.Case("fromEnvironment", shape.Object("A value from the Environment document.",
			shape.Required("fromEnvironment", shape.Object("", at("the Environment's name and spec", "/name")),
				"A value from the environment's own document."))),
	)
	if parameters {
		ref.Variants = append(ref.Variants, shape.Case("fromParameter", shape.Object("The value of a parameter of the StackTemplate.",
			shape.Required("fromParameter", shape.Object("",
				shape.Required("name", shape.Text(QualifiedNameRule), "The name of the parameter.")), "The value of a parameter."))))
	}
	ref.Name = "reference"
	template.Reference = ref // closes the cycle: a dryFallback may contain references
	return ref
}

// interpolated is like shape.Text, but also accepts any string with ${{ }}. In a StackTemplate, such a string is checked after
// expansion.
func interpolated(rule *shape.Rule) *shape.Shape {
	return shape.Text(&shape.Rule{Pattern: rule.Pattern + `|\$\{\{`, Description: rule.Description, Fix: rule.Fix,
		OK: func(s string) bool { return rule.OK(s) || strings.Contains(s, "${{") }})
}

// FormatSlot stands for the value in the field format of a reference.
const FormatSlot = "{}"

// formatText accepts the field format of a reference.
var formatText = shape.Compiled(shape.Rule{Pattern: `\{\}`, Description: "a string with {}",
	Fix: func(string) string { return "write {} where the value belongs" }})

// artifactSelectors has the fields of a fromArtifact for each kind of producer, and the start of its pointers.
var artifactSelectors = []map[string]string{
	{"producer": "OciImages", "name": "containers", "apiVersion": ArtifactAPI, "kind": "ContainerImages", "pointer": "/images"},
	{"producer": "ViteOciBundle", "name": "frontend", "apiVersion": ArtifactAPI, "kind": "FrontendBundle", "pointer": "/bundle"},
}

// artifactSelector returns a required field of fromArtifact, whose remedy has the value to write. A document is decoded without its
// producers, so the other fields of the reference identify the producer's kind. If they do not, the remedy has the value for each kind.
func artifactSelector(name string, s *shape.Shape, doc string) shape.Field {
	f := shape.Required(name, s, doc)
	f.Remedy = func(ref *document.Node) string {
		var choices []string
		for _, selector := range artifactSelectors {
			line := shape.Quote(name + ": " + selector[name])
			identified := ref.Get("name").Str() == selector["name"] || ref.Get("kind").Str() == selector["kind"] ||
				strings.HasPrefix(ref.Get("pointer").Str(), selector["pointer"])
			if identified || name == "apiVersion" {
				return "add " + line
			}
			choices = append(choices, line+" for "+selector["producer"])
		}
		return "add " + strings.Join(choices, ", or ")
	}
	return f
}

// receiptPointer is jsonPointer with a remedy for the name of an output.
var receiptPointer = &shape.Rule{Pattern: jsonPointer.Pattern, Description: jsonPointer.Description, OK: jsonPointer.OK, Fix: suggestOutput}

// suggestOutput returns the remedy for an invalid pointer such as "id", "outputs/id" or "outputs.id". It returns "" if the correction
// would be invalid too.
func suggestOutput(invalid string) string {
	keys := strings.FieldsFunc(invalid, func(r rune) bool { return r == '/' || r == '.' })
	if len(keys) > 0 && keys[0] == "outputs" {
		keys = keys[1:]
	}
	pointer := strings.Join(append([]string{"/outputs"}, keys...), "/")
	if !jsonPointer.OK(pointer) {
		return ""
	}
	return "did you mean " + shape.Quote(pointer) + "?"
}
