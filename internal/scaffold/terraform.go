package scaffold

import (
	"fmt"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A TerraformUnit is the Unit of a Terraform root module that is there already.
type TerraformUnit struct {
	Environment, Name, SourcePath string
	// Inputs are patterns below SourcePath; nil is all that is there.
	Inputs []string
	// Backend are settings by their names, beside those in the source; nil is none.
	Backend *document.Node
	// Variables are those that the module needs and that nothing in its directory gives.
	Variables []Variable
	// Suggestions are values that the module reads from the states of others.
	Suggestions []Suggestion
	// Outputs are recorded; OtherOutputs could be.
	Outputs, OtherOutputs []string
}

// A Variable is an input variable: its value, or a reference that gives it; or, where nobody knows one, its type.
type Variable struct {
	Name, Type, Reference string
	// Value may hold references at any depth.
	Value *document.Node
	// Secret tells that the value has to stay out of the document.
	Secret bool
}

// A Suggestion is a value that could be read from a Receipt in place of an expression in the source.
type Suggestion struct{ Name, Unit, Output, Replaces string }

// Stem implements Document.
func (u TerraformUnit) Stem(l Layout) string {
	return path.Join(l.EnvironmentsPath, u.Environment, "units", u.Name)
}

// Check implements Document.
func (TerraformUnit) Check(file string, data []byte) error { return Unit{}.Check(file, data) }

// YAML implements Document.
func (u TerraformUnit) YAML() string {
	var b strings.Builder
	b.WriteString(head(resource.GVK{APIVersion: resource.UnitAPI, Kind: "Terraform"}, resource.Authored, u.Name))
	fmt.Fprintf(&b, "spec:\n  source:\n    path: %s\n", scalar(u.SourcePath))
	if u.Inputs != nil {
		b.WriteString("    # Files whose change makes the Unit new. The other directories are Units of their own.\n    inputs: " + flow(u.Inputs) + "\n")
	}
	b.WriteString("  terraform:\n    # The backend is the one in the source. Settings here are added, each as one -backend-config of terraform init.\n")
	if u.Backend == nil || len(u.Backend.Fields()) == 0 {
		b.WriteString("    backend: {}\n")
	} else {
		b.WriteString("    backend:\n" + indented("      ", u.Backend))
	}
	u.variables(&b)
	if len(u.OtherOutputs) > 0 {
		b.WriteString("    # Other Units can read the outputs that are listed here. There are also:\n")
		for _, line := range wrapped(u.OtherOutputs) {
			b.WriteString("    #   " + line + "\n")
		}
	}
	b.WriteString("    observeOutputs: " + flow(u.Outputs) + "\n")
	return b.String()
}

func (u TerraformUnit) variables(b *strings.Builder) {
	var given, missing, suggested strings.Builder
	var secret []string
	for _, v := range u.Variables {
		switch {
		case v.Secret:
			secret = append(secret, "TF_VAR_"+v.Name)
		case v.Value != nil:
			given.WriteString(indented("      ", document.NewMap(document.NewField(v.Name, v.Value))))
		case v.Reference != "":
			fmt.Fprintf(&given, "      %s: {%s}\n", v.Name, v.Reference)
		default:
			fmt.Fprintf(&missing, "      # %s: a value of the type %s\n", v.Name, or(v.Type, "any"))
		}
	}
	for _, s := range u.Suggestions {
		fmt.Fprintf(&suggested, "      # %s: {fromReceipt: {unit: %s, pointer: /outputs/%s}} # for %s\n", s.Name, s.Unit,
			document.PointerToken(s.Output), s.Replaces)
	}
	empty := ""
	if given.Len() == 0 {
		empty = " {}"
	}
	b.WriteString("    variables:" + empty + "\n" + given.String())
	if missing.Len() > 0 {
		b.WriteString("    # The module has variables without a default. Write their values here, or set TF_VAR_NAME where gitopsctr runs:\n" + missing.String())
	}
	if len(secret) > 0 {
		b.WriteString("    # Sensitive values stay out of documents. Set these where gitopsctr runs:\n")
		for _, line := range wrapped(secret) {
			b.WriteString("      # " + line + "\n")
		}
	}
	if suggested.Len() > 0 {
		b.WriteString("    # The module reads the states of other Units. As variables their order is known, and a change there goes through to here at once:\n" + suggested.String())
	}
}

// indented is a mapping as a part of a document.
func indented(by string, n *document.Node) string {
	var b strings.Builder
	for line := range strings.Lines(string(document.InspectionYAML(n))) {
		b.WriteString(by + line)
	}
	return b.String()
}

// flow is a list in one line.
func flow(items []string) string {
	quoted := make([]string, len(items))
	for i, item := range items {
		quoted[i] = scalar(item)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// wrapped joins names in lines that are read without scrolling.
func wrapped(names []string) []string {
	const width = 100
	lines := []string{""}
	for i, name := range names {
		if i < len(names)-1 {
			name += ","
		}
		last := &lines[len(lines)-1]
		switch {
		case *last == "":
			*last = name
		case len(*last)+1+len(name) > width:
			lines = append(lines, name)
		default:
			*last += " " + name
		}
	}
	return lines
}

func or(text, fallback string) string {
	if text == "" {
		return fallback
	}
	return text
}
