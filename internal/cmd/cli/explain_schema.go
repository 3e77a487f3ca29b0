package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A schemaNode is a subschema of a JSON Schema, together with the root that its references are resolved against. Its methods reduce the
// schema to the flat list of fields that explain prints.
//
// A schema often describes several shapes of one mapping, with oneOf or with if and then. These are its variants. A discriminator is a
// field whose value selects the variant. If a field exists only in the variant for "mode: direct", then mode is the discriminator, and
// "mode: direct" is the field's condition.
type schemaNode struct {
	root, node map[string]any
	// when is the condition for the node to apply, such as "mode: direct", or "".
	when string
}

// resolved returns the node with its $ref replaced by the target. Keywords beside the $ref override those of the target.
func (s schemaNode) resolved() schemaNode {
	for {
		ref, ok := s.node["$ref"].(string)
		if !ok {
			return s
		}
		target := s.root
		for part := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
			next, isMap := target[part].(map[string]any)
			if !isMap {
				return s
			}
			target = next
		}
		merged := maps.Clone(target)
		for key, value := range s.node {
			if key != "$ref" {
				merged[key] = value
			}
		}
		s.node = merged
	}
}

// variants returns the node itself, followed by the branches of its unions and conditionals at any depth.
func (s schemaNode) variants() []schemaNode {
	s = s.resolved()
	out := []schemaNode{s}
	for _, key := range []string{"allOf", "anyOf", "oneOf"} {
		members, _ := s.node[key].([]any)
		for _, member := range members {
			if node, ok := member.(map[string]any); ok {
				out = append(out, schemaNode{root: s.root, node: node}.variants()...)
			}
		}
	}
	for _, key := range []string{"then", "else"} {
		if node, ok := s.node[key].(map[string]any); ok {
			when := ""
			if key == "then" {
				when = condition(s.node["if"])
			}
			out = append(out, schemaNode{s.root, node, when}.variants()...)
		}
	}
	for i := range out {
		out[i].when = cmp.Or(out[i].when, s.when)
	}
	return out
}

// condition returns "field: value" for an "if" schema that tests one field against a constant, and "" for any other schema.
func condition(schema any) string {
	node, _ := schema.(map[string]any)
	properties, _ := node["properties"].(map[string]any)
	if len(properties) != 1 {
		return ""
	}
	for name, field := range properties {
		if field, ok := field.(map[string]any); ok && field["const"] != nil {
			return fmt.Sprintf("%s: %v", name, field["const"])
		}
	}
	return ""
}

// fields returns the node's subfields. For a list or mapping it returns the fields of its elements, and of is "item" or "value".
func (s schemaNode) fields() (fields map[string]schemaNode, of string) {
	variants := s.variants()
	if fields = ownFields(variants); len(fields) > 0 {
		return fields, ""
	}
	for _, inner := range []struct{ key, of string }{{"items", "item"}, {"additionalProperties", "value"}} {
		for _, v := range variants {
			if node, ok := v.node[inner.key].(map[string]any); ok {
				if fields = ownFields(schemaNode{root: s.root, node: node}.variants()); len(fields) > 0 {
					return fields, inner.of
				}
			}
		}
	}
	return nil, ""
}

// ownFields returns the properties of all variants by name. It merges properties that several variants declare.
func ownFields(variants []schemaNode) map[string]schemaNode {
	out := map[string]schemaNode{}
	for _, v := range variants {
		properties, _ := v.node["properties"].(map[string]any)
		for name, value := range properties {
			node, ok := value.(map[string]any)
			if !ok || name == "$schema" {
				continue
			}
			field := schemaNode{v.root, node, v.when}
			if strings.HasPrefix(v.when, name+": ") {
				field.when = "" // the discriminator always exists
			}
			if known, twice := out[name]; twice {
				field = known.or(field)
			}
			out[name] = field
		}
	}
	// A field is unconditional if its condition lists every value of the discriminator.
	for name, field := range out {
		discriminator, _, _ := strings.Cut(field.when, ": ")
		listed := 1 + strings.Count(field.when, " or ")
		if listed == len(out[discriminator].values()) {
			field.when = ""
			out[name] = field
		}
	}
	return out
}

// or merges two variants of a field. The result allows the enum values of both. For other keywords, s takes precedence.
func (s schemaNode) or(other schemaNode) schemaNode {
	node := maps.Clone(other.resolved().node)
	maps.Copy(node, s.resolved().node)
	delete(node, "const")
	delete(node, "enum")
	if mine, others := s.values(), other.values(); mine != nil && others != nil {
		node["enum"] = lists.Unique(slices.Concat(mine, others))
		if one, two := s.text(), other.text(); one != two && one != "" { // each text describes its own value
			node["description"] = strings.TrimSpace(one + " " + two)
		}
	}
	joined := schemaNode{root: s.root, node: node}
	switch {
	case s.when == "" || other.when == "": // one variant is unconditional, so the result is too
	case slices.Contains(strings.Split(s.when, " or "), other.when): // s.when already includes that condition
		joined.when = s.when
	default:
		joined.when = s.when + " or " + other.when
	}
	return joined
}

// values returns the field's const or enum values, or nil.
func (s schemaNode) values() []any {
	node := s.resolved().node
	if value, ok := node["const"]; ok {
		return []any{value}
	}
	values, _ := node["enum"].([]any)
	return values
}

// requires reports whether a field is required in every variant that has it, and no other field can take its place.
func (s schemaNode) requires(name string) bool {
	variants := s.variantsWithFields()
	always := true
	for i, v := range variants {
		required, _ := v.node["required"].([]any)
		has := slices.Contains(required, any(name))
		if i == 0 && has { // the first variant is the node itself
			return true
		}
		if v.declares(name) {
			forbidsField := func(other schemaNode) bool {
				return other.when == v.when && other.node["additionalProperties"] == false && !other.declares(name)
			}
			// If an alternative under the same condition forbids the field, a valid document can do without it.
			always = always && has && !slices.ContainsFunc(variants, forbidsField)
		}
	}
	return always
}

// variantsWithFields returns the variants that declare the node's subfields. For a list or mapping, they are those of its elements.
func (s schemaNode) variantsWithFields() []schemaNode {
	variants := s.variants()
	_, of := s.fields()
	if of == "" {
		return variants
	}
	key := map[string]string{"item": "items", "value": "additionalProperties"}[of]
	for _, v := range variants {
		if node, ok := v.node[key].(map[string]any); ok {
			return schemaNode{root: s.root, node: node}.variants()
		}
	}
	return variants
}

func (s schemaNode) declares(name string) bool {
	properties, _ := s.node["properties"].(map[string]any)
	return properties[name] != nil
}

func (s schemaNode) explain(name string, required bool) explainedField {
	return explainedField{Name: name, Type: s.typeName(), Required: required, When: s.when, Description: s.text()}
}

// text returns the first description among the node's variants.
func (s schemaNode) text() string {
	for _, v := range s.variants() {
		if text, _ := v.node["description"].(string); text != "" {
			return text
		}
	}
	return ""
}

// typeName describes the allowed types and values.
func (s schemaNode) typeName() string {
	var out []string
	for _, v := range s.variants() {
		out = lists.AppendNew(out, v.typeNames()...)
	}
	if len(out) == 0 {
		return "any"
	}
	if i := slices.Index(out, "null"); i >= 0 { // last, whatever the schema's order is
		out = append(slices.Delete(out, i, i+1), "null")
	}
	return strings.Join(out, "|")
}

// typeNames returns the node's own types, ignoring its variants.
func (s schemaNode) typeNames() []string {
	var out []string
	if values := s.values(); values != nil {
		for _, v := range values {
			if v == nil {
				v = "null"
			}
			out = append(out, fmt.Sprint(v))
		}
		return out
	}
	types, isList := s.node["type"].([]any)
	if !isList && s.node["type"] != nil {
		types = []any{s.node["type"]}
	}
	for _, t := range types {
		name := fmt.Sprint(t)
		switch items, ok := s.node["items"].(map[string]any); {
		case name == "object":
			name = "mapping"
		case name == "array" && ok:
			name = "list of " + schemaNode{root: s.root, node: items}.typeName()
		case name == "array":
			name = "list"
		}
		out = append(out, name)
	}
	return out
}
