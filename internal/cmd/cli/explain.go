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
	"github.com/gitopsctr/gitopsctr/internal/report/console"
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
				return usageError(c, "specify a kind to explain: one of "+wording.List(slices.Sorted(maps.Keys(kinds))))
			}
			if err := o.checkOutput(); err != nil {
				return err
			}
			explained, err := explain(kinds, args[0])
			if err != nil {
				return usageError(c, err.Error())
			}
			if o.structured() {
				return o.printValue(explained, func(s string) string { return s })
			}
			_, err = io.WriteString(o.io.Out, explained.String())
			return err
		},
	}
}

// explainedKinds returns the schema names of authored documents, by kind. A name has the form GROUP/VERSION/KIND, followed by /PROFILE if
// the kind has several schemas.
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

// explain describes the field at a path and its subfields.
func explain(kinds map[string]string, path string) (explanation, error) {
	parts := strings.Split(strings.Trim(path, "."), ".")
	kind, err := findKind(kinds, parts[0])
	if err != nil {
		return explanation{}, err
	}
	data, _ := schemas.Raw(kinds[kind]) // the name comes from schemas.Names
	schema := schemaNode{}
	if err := json.Unmarshal(data, &schema.root); err != nil {
		return explanation{}, errors.New("the schema of " + kind + " cannot be read")
	}
	schema.node = schema.root
	fieldPath := kind
	required := false
	for _, name := range parts[1:] {
		fields, _ := schema.fields()
		next, ok := fields[name]
		if !ok {
			return explanation{}, unknownField(fieldPath, name, slices.Sorted(maps.Keys(fields)))
		}
		required = schema.requires(name)
		schema = next
		fieldPath = fieldPath + "." + name
	}
	out := explanation{explainedField: schema.explain(fieldPath, required), Fields: []explainedField{}}
	if fieldPath == kind {
		out.APIVersion = strings.Join(strings.Split(kinds[kind], "/")[:2], "/")
	}
	fields, of := schema.fields()
	out.FieldsOf = of
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out.Fields = append(out.Fields, fields[name].explain(name, schema.requires(name)))
	}
	return out, nil
}

// findKind returns the kind with the given name, ignoring case.
func findKind(kinds map[string]string, name string) (string, error) {
	for kind := range kinds {
		if strings.EqualFold(kind, name) {
			return kind, nil
		}
	}
	known := slices.Sorted(maps.Keys(kinds))
	hint := cmp.Or(wording.Suggestion(wording.Nearest(name, known)), "there are "+wording.List(known))
	return "", fmt.Errorf("there is no kind %q; %s", name, hint)
}

// unknownField returns the error for a name that is not among the known fields of parent.
func unknownField(parent, name string, known []string) error {
	hint := "; it has no fields"
	if near := wording.Nearest(name, known); near != "" {
		hint = didYouMean(near)
	} else if len(known) > 0 {
		hint = "; it has " + wording.List(known)
	}
	return fmt.Errorf("%s has no field %q%s", parent, name, hint)
}

// An explainedField describes one field of a schema.
type explainedField struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Required bool   `json:"required"`
	// When is the condition for the field to exist, such as "mode: direct", or "".
	When        string `json:"when,omitempty"`
	Description string `json:"description"`
}

// An explanation is a field with its subfields.
type explanation struct {
	explainedField
	APIVersion string `json:"apiVersion,omitempty"`
	// FieldsOf is "item" if Fields belong to a list's items, "value" for a mapping's values, and otherwise "".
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

// condition describes when the field is required or allowed.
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

// paragraph breaks text into lines of at most helpWidth characters.
func paragraph(text, indent string) string {
	return indent + strings.Join(console.Fill(strings.Fields(text), helpWidth-len(indent)), "\n"+indent)
}
