package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/schemas"
)

func newExplain(o *globalOptions) *cobra.Command {
	kinds := explainedKinds()
	return &cobra.Command{
		Use:   "explain KIND[.FIELD...]",
		Short: "Describe the fields of a document kind",
		Long: `Explain prints a field's type, description and subfields. It needs no
repository. A path continues through lists and mappings without an index or key,
as in OciImages.spec.publish.targets.repository.`,
		Example: `  gitopsctr explain Terraform
  gitopsctr explain terraform.spec.source.inputs
  gitopsctr explain Environment.spec.promotion`,
		Args: oneName,
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return slices.Sorted(maps.Keys(kinds)), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			o.started = true
			if len(args) == 0 {
				return mistake(c, "specify a kind to explain: one of "+wording.List(slices.Sorted(maps.Keys(kinds))))
			}
			if err := o.checkOutput(); err != nil {
				return err
			}
			what, err := explain(kinds, args[0])
			if err != nil {
				return mistake(c, err.Error())
			}
			if o.forPrograms() {
				return o.printValue(what, func(s string) string { return s })
			}
			_, err = io.WriteString(o.io.Out, what.String())
			return err
		},
	}
}

// explainedKinds are the schemas of what people write, by kind.
func explainedKinds() map[string]string {
	kinds := map[string]string{}
	for _, name := range schemas.Names() {
		parts := strings.Split(name, "/")
		if len(parts) == 3 || parts[len(parts)-1] == "authored" {
			kinds[parts[2]] = name
		}
	}
	return kinds
}

// explain tells what the schema has at a path: what it is, and the fields below it.
func explain(kinds map[string]string, path string) (explanation, error) {
	parts := strings.Split(strings.Trim(path, "."), ".")
	kind := ""
	for name := range kinds {
		if strings.EqualFold(name, parts[0]) {
			kind = name
		}
	}
	if kind == "" {
		known := slices.Sorted(maps.Keys(kinds))
		hint := "; there are " + wording.List(known)
		if near := wording.Nearest(parts[0], known); near != "" {
			hint = fmt.Sprintf("; did you mean %q?", near)
		}
		return explanation{}, fmt.Errorf("there is no kind %q%s", parts[0], hint)
	}
	data, _ := schemas.Raw(kinds[kind])
	s := schemaNode{}
	if err := json.Unmarshal(data, &s.root); err != nil {
		return explanation{}, errors.New("the schema of " + kind + " cannot be read")
	}
	s.node = s.root
	at, required := kind, false
	for _, name := range parts[1:] {
		fields, _ := s.fields()
		next, ok := fields[name]
		if !ok {
			known := slices.Sorted(maps.Keys(fields))
			hint := "; it has no fields"
			if near := wording.Nearest(name, known); near != "" {
				hint = fmt.Sprintf("; did you mean %q?", near)
			} else if len(known) > 0 {
				hint = "; it has " + wording.List(known)
			}
			return explanation{}, fmt.Errorf("%s has no field %q%s", at, name, hint)
		}
		required = s.requires(name)
		s, at = next, at+"."+name
	}
	out := explanation{explainedField: s.explain(at, required), Fields: []explainedField{}}
	if at == kind {
		out.APIVersion = strings.Join(strings.Split(kinds[kind], "/")[:2], "/")
	}
	fields, of := s.fields()
	out.FieldsOf = of
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out.Fields = append(out.Fields, fields[name].explain(name, s.requires(name)))
	}
	return out, nil
}

// An explainedField is what a schema says of a field.
type explainedField struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Required bool   `json:"required"`
	// When is the condition under which there is such a field, as "mode: direct"; "" for always.
	When        string `json:"when,omitempty"`
	Description string `json:"description"`
}

// An explanation is a field with those below it.
type explanation struct {
	explainedField
	APIVersion string `json:"apiVersion,omitempty"`
	// FieldsOf tells whose fields they are: "" of the value, "item" of each item of a list, "value" of each value of a mapping.
	FieldsOf string           `json:"fieldsOf,omitempty"`
	Fields   []explainedField `json:"fields"`
}

func (e explanation) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  <%s>%s\n", e.Name, e.Type, e.condition())
	if e.APIVersion != "" {
		fmt.Fprintf(&b, "apiVersion: %s\n", e.APIVersion)
	}
	if e.Description != "" {
		b.WriteString("\n" + paragraph(e.Description, "") + "\n")
	}
	switch {
	case len(e.Fields) == 0:
	case e.FieldsOf == "":
		b.WriteString("\nFields:\n")
	default:
		b.WriteString("\nFields of each " + e.FieldsOf + ":\n")
	}
	for _, f := range e.Fields {
		fmt.Fprintf(&b, "  %s  <%s>%s\n", f.Name, f.Type, f.condition())
		if f.Description != "" {
			b.WriteString(paragraph(f.Description, "    ") + "\n")
		}
	}
	return b.String()
}

// condition words whether the field must be there, and when it may.
func (f explainedField) condition() string {
	text := ""
	if f.Required {
		text = "  required"
	}
	if f.When != "" {
		text += "  with " + f.When
	}
	return text
}

// A schemaNode is a place in a JSON Schema.
type schemaNode struct {
	root, node map[string]any
	// when is the condition under which the node counts, as "mode: direct"; "" for always.
	when string
}

// resolved follows a $ref, and keeps what stands beside it.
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

// variants are the node and all that it may be besides, as its conditions and unions have it.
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

// condition words an if that asks for the value of one field, "" for others.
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

// fields are those of the value, else of the items of a list or of the values of a mapping, which of then tells.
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
				field.when = "" // what decides is always there
			}
			if known, twice := out[name]; twice {
				field = known.or(field)
			}
			out[name] = field
		}
	}
	for name, field := range out {
		decides, _, _ := strings.Cut(field.when, ": ")
		if n := len(out[decides].values()); n > 0 && n == 1+strings.Count(field.when, " or ") {
			field.when = "" // whatever the value is
			out[name] = field
		}
	}
	return out
}

// or joins what two variants say of one field: it may have the values of both, and the first one's words count.
func (s schemaNode) or(other schemaNode) schemaNode {
	node := maps.Clone(other.resolved().node)
	maps.Copy(node, s.resolved().node)
	delete(node, "const")
	delete(node, "enum")
	if mine, others := s.values(), other.values(); mine != nil && others != nil {
		var enum []any
		for _, value := range slices.Concat(mine, others) {
			if !slices.Contains(enum, value) {
				enum = append(enum, value)
			}
		}
		node["enum"] = enum
		if one, two := s.text(), other.text(); one != two && one != "" { // each tells of its value
			node["description"] = strings.TrimSpace(one + " " + two)
		}
	}
	joined := schemaNode{root: s.root, node: node}
	if s.when != "" && other.when != "" {
		joined.when = s.when + " or " + other.when
	}
	return joined
}

// values are the only ones that a field may have, nil when there are others.
func (s schemaNode) values() []any {
	node := s.resolved().node
	if value, ok := node["const"]; ok {
		return []any{value}
	}
	values, _ := node["enum"].([]any)
	return values
}

// requires tells whether a field must be there in each variant that has it.
func (s schemaNode) requires(name string) bool {
	variants := s.variants()
	if _, of := s.fields(); of != "" {
		key := map[string]string{"item": "items", "value": "additionalProperties"}[of]
		for _, v := range variants {
			if node, ok := v.node[key].(map[string]any); ok {
				variants = schemaNode{root: s.root, node: node}.variants()
				break
			}
		}
	}
	always := true
	for i, v := range variants {
		required, _ := v.node["required"].([]any)
		has := slices.Contains(required, any(name))
		if i == 0 && has {
			return true
		}
		if properties, _ := v.node["properties"].(map[string]any); properties[name] != nil {
			always = always && has
		}
	}
	return always
}

func (s schemaNode) explain(name string, required bool) explainedField {
	return explainedField{Name: name, Type: s.typeName(), Required: required, When: s.when, Description: s.text()}
}

// text is what the schema says of the node, or of the first variant that it says something of.
func (s schemaNode) text() string {
	for _, v := range s.variants() {
		if text, _ := v.node["description"].(string); text != "" {
			return text
		}
	}
	return ""
}

// typeName words what the value may be, as people write it.
func (s schemaNode) typeName() string {
	var out []string
	for _, v := range s.variants() {
		for _, name := range v.typeNames() {
			if !slices.Contains(out, name) {
				out = append(out, name)
			}
		}
	}
	if len(out) == 0 {
		return "any"
	}
	if i := slices.Index(out, "null"); i >= 0 { // last, whatever the schema's order is
		out = append(slices.Delete(out, i, i+1), "null")
	}
	return strings.Join(out, "|")
}

// typeNames are those that the node itself names, without its variants.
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

// paragraph breaks text into lines of at most helpWidth characters.
func paragraph(text, indent string) string {
	var b strings.Builder
	line := indent
	for word := range strings.FieldsSeq(text) {
		if len(line)+1+len(word) > helpWidth && line != indent {
			b.WriteString(line + "\n")
			line = indent
		}
		if line != indent {
			line += " "
		}
		line += word
	}
	return b.String() + line
}
