package scaffold

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Brief returns a document as init writes it: without default values, and without comments except the schema line and open questions.
// Only the Project links to the manual.
func Brief(d Document) Document { return brief{d} }

type brief struct{ Document }

// jsonPointer matches the pointers that need no quotes.
var jsonPointer = regexp.MustCompile(`^(/[\w.-]+)+$`)

// defaultValues has the optional fields that the commented documents spell out, with their defaults as JSON. It is keyed by the path
// below spec.
var defaultValues = map[string]string{
	"writeFormat":                        `"yaml"`,
	"environmentsPath":                   `"deployment/environments"`,
	"environmentDefaults.refs.desired":   `"gitopsctr/desired/{environment}"`,
	"environmentDefaults.refs.observed":  `"gitopsctr/observed/{environment}"`,
	"environmentDefaults.refs.candidate": `"gitopsctr/candidates/{environment}/{id}"`,
	"changeGate":                         `"none"`,
	"build.context":                      `"."`,
	"parameters":                         `{}`,
	"values":                             `{}`,
	"materialize.paths":                  `["**/*.yaml","**/*.yml"]`,
}

// YAML implements Document.
func (b brief) YAML() string {
	if u, isRoot := b.Document.(TerraformUnit); isRoot { // its open questions are comments
		u.brief = true
		return u.YAML()
	}
	text := b.Document.YAML()
	n, err := document.Decode("-", []byte(text))
	if err != nil {
		return text // Check reports it
	}
	header, _, _ := strings.Cut(text, "\n")
	if _, isProject := b.Document.(Project); isProject {
		header += "\n# " + manualURL("reference/documents.md")
	}
	return header + "\n" + block("", n.With("spec", withoutDefaults("", n.Get("spec"))))
}

// withoutDefaults returns a mapping without the fields of defaultValues, and without the mappings that this leaves empty. prefix is its
// path below spec.
func withoutDefaults(prefix string, n *document.Node) *document.Node {
	kept := document.NewMap()
	for _, f := range n.Fields() {
		if value, hasDefault := defaultValues[prefix+f.Key]; hasDefault && value == string(document.CanonicalJSON(f.Value)) {
			continue
		}
		if len(f.Value.Fields()) > 0 {
			if f.Value = withoutDefaults(prefix+f.Key+".", f.Value); len(f.Value.Fields()) == 0 {
				continue
			}
		}
		kept.Add(f)
	}
	return kept
}

// block renders the fields of a mapping. A reference and a list of scalars stay on one line.
func block(indent string, n *document.Node) string {
	var b strings.Builder
	for _, f := range n.Fields() {
		b.WriteString(indent + Scalar(f.Key) + ":")
		switch {
		case len(f.Value.Fields()) > 0 && !shape.HasReferenceKey(f.Value):
			b.WriteString("\n" + block(indent+"  ", f.Value))
		case slices.ContainsFunc(f.Value.Items(), func(item *document.Node) bool { return item.Kind == document.Map }):
			b.WriteString("\n")
			for _, item := range f.Value.Items() {
				b.WriteString(listItem(indent+"  ", item))
			}
		default:
			b.WriteString(" " + flow(f.Value) + "\n")
		}
	}
	return b.String()
}

// listItem renders an item of a list, on one line unless it has a nested mapping.
func listItem(indent string, n *document.Node) string {
	if !slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return f.Value.Kind == document.Map }) {
		return indent + "- " + flow(n) + "\n"
	}
	return indent + "- " + strings.TrimLeft(block(indent+"  ", n), " ")
}

// flow renders a value on one line.
func flow(n *document.Node) string {
	var parts []string
	switch n.Kind {
	case document.String:
		if jsonPointer.MatchString(n.Text) {
			return n.Text
		}
		return FlowItem(n.Text)
	case document.List:
		for _, item := range n.Items() {
			parts = append(parts, flow(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case document.Map:
		for _, f := range n.Fields() {
			parts = append(parts, FlowItem(f.Key)+": "+flow(f.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	default:
		return string(document.CanonicalJSON(n))
	}
}
