package resource

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// This file holds the grammar of references (docs/spec/b-apply-references.md, section 5.1). Package expression evaluates them.

// referenceKeys are the keys that make a mapping a reference expression.
var referenceKeys = []string{"fromReceipt", "fromArtifact", "fromPromotion", "fromEnvironment", "fromParameter"}

// hasReferenceKey reports whether the node is meant as a reference expression.
func hasReferenceKey(n *document.Node) bool {
	if n == nil || n.Kind != document.Map {
		return false
	}
	return slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return IsReferenceKey(f.Key) })
}

// hasReferences reports whether the node contains a reference.
func hasReferences(n *document.Node) bool {
	switch {
	case n == nil:
		return false
	case n.Kind == document.List:
		return slices.ContainsFunc(n.Items(), hasReferences)
	case n.Kind == document.Map:
		return hasReferenceKey(n) || slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return hasReferences(f.Value) })
	}
	return false
}

// The shapes of values that may contain references.
var (
	unitReference = newReference(false)
	// unitBindings is a mapping whose values may hold references: Terraform variables, Helm values.
	unitBindings = &shape{kind: bindingsShape, name: "bindings", reference: unitReference,
		doc: "A mapping in which a value, at any depth, may be a reference such as {fromReceipt: {unit: net, pointer: /outputs/id}}."}
	// stackTemplated is a whole Unit spec in a StackTemplate, where fromParameter may appear anywhere.
	stackTemplated = &shape{kind: bindingsShape, name: "templatedSpec", reference: newReference(true),
		doc: "The spec of the Unit. Everywhere in it a value may be {fromParameter: {name: NAME}}; other references as in a Unit."}
)

// newReference builds the shape of a reference expression. Its fallback may hold references again.
func newReference(parameters bool) *shape {
	template := &shape{kind: templateShape, name: "template", doc: "Any value; a mapping in it may be a reference."}
	fallback := omittedField("dryFallback", template,
		"The value to use in dry runs while the referenced value is not available. It may hold references itself.")
	environment := addedField("environment", text(localName), "The environment of that Unit. Default: this environment.")
	at := func(what, example string) field {
		return defaultField("pointer", text(jsonPointer), document.NewString(""),
			"JSON Pointer into "+what+", for example "+example+"; empty is the whole value.")
	}
	ref := union("A reference to a value in another document. It must be the only key of its mapping.", "",
		variant{"fromReceipt", object("Reads a Unit's recorded result, such as a Terraform output.",
			requiredField("fromReceipt", object("", environment,
				requiredField("unit", text(qualifiedName), "The Unit that is read: NAME, or STACK/NAME."),
				at("status.result of the Unit's Receipt", "/outputs/id"), fallback), "A value from the Receipt of another Unit."))},
		variant{"fromArtifact", object("A value from an artifact that a Unit published.",
			requiredField("fromArtifact", object("", environment,
				requiredField("unit", text(qualifiedName), "The Unit that publishes the artifact: NAME, or STACK/NAME."),
				requiredField("name", text(qualifiedName), "The name of the artifact, for example containers."),
				requiredField("apiVersion", text(apiVersion), "The API version of the artifact, artifact.gitopsctr.io/v1."),
				requiredField("kind", text(kindName), "The kind of the artifact: ContainerImages or FrontendBundle."),
				at("the artifact document", "/images/app/uri"), fallback), "A value from an artifact of another Unit."))},
		variant{"fromPromotion", object("A value from the source environment of a promotion.",
			requiredField("fromPromotion", object("",
				omittedField("unit", text(qualifiedName), "The Unit of the source environment; this Unit when absent."),
				addedField("artifact", text(qualifiedName), "Reads this artifact of the Unit, for example containers, instead of its spec."),
				omittedField("pointer", text(jsonPointer),
					"JSON Pointer into its spec; the place of this reference when absent."), fallback),
				"Reads a Unit in the source environment of a promotion."))},
		variant{"fromEnvironment", object("A value from the Environment document.",
			requiredField("fromEnvironment", object("", at("the Environment's name and spec", "/name")),
				"A value from the environment's own document."))},
	)
	if parameters {
		ref.variants = append(ref.variants, variant{"fromParameter", object("The value of a parameter of the StackTemplate.",
			requiredField("fromParameter", object("",
				requiredField("name", text(qualifiedName), "The name of the parameter.")), "The value of a parameter."))})
	}
	ref.name = "reference"
	template.reference = ref
	return ref
}

// template returns the shape of values that may hold this reference.
func (s *shape) template() *shape {
	return s.variants[0].shape.fields[0].shape.field("dryFallback").shape
}

func (c *checker) template(s *shape, n *document.Node) {
	switch {
	case hasReferenceKey(n):
		c.reference(s.reference, n)
	case misspeltReference(n) != "":
		f := &n.Fields()[0]
		c.in(f.Key)
		c.add(f.Line, f.Column, "unknown reference "+quote(f.Key), fmt.Sprintf("did you mean %q?", misspeltReference(n)))
		c.out()
	case n.Kind == document.Map:
		for _, f := range n.Fields() {
			c.in(f.Key)
			c.check(s, f.Value)
			c.out()
		}
	case n.Kind == document.List:
		for i, item := range n.Items() {
			c.in(strconv.Itoa(i))
			c.check(s, item)
			c.out()
		}
	}
}

func (c *checker) bindings(s *shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.Map) {
		return
	}
	if hasReferenceKey(n) {
		c.addError(n, "cannot itself be a reference", "make it a mapping and put references in its values")
		return
	}
	c.template(s.reference.template(), n)
}

// misspeltReference returns the reference key that a mapping probably misspells, or "". A typo would be deployed as a literal.
func misspeltReference(n *document.Node) string {
	if n == nil || n.Kind != document.Map || len(n.Fields()) != 1 || n.Fields()[0].Value == nil || n.Fields()[0].Value.Kind != document.Map {
		return ""
	}
	key := n.Fields()[0].Key
	if len(key) < len("from") || !strings.EqualFold(key[:1], "f") {
		return ""
	}
	return wording.Nearest(key, referenceKeys)
}

func (c *checker) reference(s *shape, n *document.Node) {
	var keys []string
	for _, f := range n.Fields() {
		if IsReferenceKey(f.Key) {
			keys = append(keys, f.Key)
		}
	}
	if len(keys) > 1 {
		c.addError(n, "exactly one reference is allowed here, not "+wording.All(keys), "keep one of them")
		return
	}
	if s.choose(n) == nil && n.Has("fromParameter") {
		c.addError(n, "fromParameter is only for StackTemplates", "write the value itself")
		return
	}
	c.check(s, n)
}

// IsReferenceKey reports whether a mapping with this key is meant as a reference expression.
func IsReferenceKey(key string) bool {
	return strings.HasPrefix(key, "from") && slices.Contains(referenceKeys, key)
}

// HasReferences reports whether the node contains a reference key.
func HasReferences(n *document.Node) bool { return hasReferences(n) }

// resolved refuses reference expressions in a desired document (docs/spec/b-apply-references.md, section 5.2; fromEnvironment is not
// refused).
func (c *checker) resolved(n *document.Node) {
	switch n.Kind {
	case document.Map:
		for i := range n.Fields() {
			f := &n.Fields()[i]
			c.in(f.Key)
			switch f.Key {
			case "fromReceipt", "fromArtifact", "fromPromotion":
				c.add(f.Line, f.Column, fmt.Sprintf("a desired document must not hold the key %q", f.Key), "")
			}
			c.resolved(f.Value)
			c.out()
		}
	case document.List:
		for i, item := range n.Items() {
			c.in(strconv.Itoa(i))
			c.resolved(item)
			c.out()
		}
	}
}
