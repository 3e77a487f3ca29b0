package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclparse"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// A Backend is a backend block, or a cloud block as the backend of type "cloud".
type Backend struct {
	Type string
	// Settings are the literal settings; those of a nested block have its name before theirs: "workspaces.name".
	Settings map[string]string
	// Unknown are the settings whose value cannot be read, as OpenTofu's variables in backends.
	Unknown map[string]bool
}

// readBackend finds the backend in a file.
func (m *Module) readBackend(body hcl.Body) {
	root, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "terraform"}}})
	for _, settings := range root.Blocks {
		m.readSettings(settings.Body)
	}
}

// blocks are the top-level blocks that there are. What else stands in a file is a slip, or newer than this program: then nothing is
// certain.
var blocks = map[string]bool{
	"terraform": true, "variable": true, "output": true, "locals": true, "module": true, "resource": true, "data": true, "provider": true,
	"moved": true, "import": true, "removed": true, "check": true, "ephemeral": true, "action": true, "language": true,
}

// understood tells whether all top-level blocks are known. In JSON they cannot be told from attributes.
func understood(body hcl.Body) bool {
	native, ok := body.(*hclsyntax.Body)
	if !ok {
		return true
	}
	for _, block := range native.Blocks {
		if !blocks[block.Type] {
			return false
		}
	}
	return len(native.Attributes) == 0
}

func (m *Module) readSettings(body hcl.Body) {
	content, _, diagnostics := body.PartialContent(&hcl.BodySchema{
		Blocks: []hcl.BlockHeaderSchema{{Type: "backend", LabelNames: []string{"type"}}, {Type: "cloud"}},
	})
	m.Complete = m.Complete && !diagnostics.HasErrors()
	for _, block := range content.Blocks {
		b := &Backend{Type: "cloud", Settings: map[string]string{}, Unknown: map[string]bool{}}
		if block.Type == "backend" {
			b.Type = block.Labels[0]
		}
		b.read("", block.Body)
		m.Backend = b
	}
}

// read takes in the attributes and nested blocks of a body. In JSON there is no telling blocks from objects, and both are read as
// objects.
func (b *Backend) read(prefix string, body hcl.Body) {
	if native, ok := body.(*hclsyntax.Body); ok {
		for name, attribute := range native.Attributes {
			b.set(prefix+name, attribute.Expr)
		}
		for _, block := range native.Blocks {
			b.read(prefix+block.Type+".", block.Body)
		}
		return
	}
	attributes, _ := body.JustAttributes() // what is no attribute has no value here
	for name, attribute := range attributes {
		b.set(prefix+name, attribute.Expr)
	}
}

func (b *Backend) set(name string, expression hcl.Expression) {
	value, diagnostics := expression.Value(nil)
	if diagnostics.HasErrors() || !value.IsWhollyKnown() {
		b.Unknown[name] = true
		return
	}
	flatten(name, value, b.Settings)
}

// flatten writes a value's scalars under their names. Null is as good as absent.
func flatten(name string, value cty.Value, into map[string]string) {
	switch t := value.Type(); {
	case value.IsNull():
	case t.IsObjectType() || t.IsMapType():
		for key, below := range value.AsValueMap() {
			flatten(name+"."+key, below, into)
		}
	case t.IsTupleType() || t.IsListType() || t.IsSetType():
		for i, below := range value.AsValueSlice() {
			if below.Type().IsObjectType() { // a block written in JSON
				flatten(name, below, into)
				continue
			}
			flatten(fmt.Sprintf("%s.%d", name, i), below, into)
		}
	default:
		if text, err := convert.Convert(value, cty.String); err == nil && !text.IsNull() {
			into[name] = text.AsString()
		}
	}
}

// ReadSettings reads a file of backend settings, as -backend-config names one: "key = value" lines.
func ReadSettings(name string, data []byte) (map[string]string, error) {
	parser := hclparse.NewParser()
	parse := parser.ParseHCL
	if strings.HasSuffix(name, ".json") {
		parse = parser.ParseJSON
	}
	file, diagnostics := parse(data, name)
	if diagnostics.HasErrors() {
		return nil, diagnostics
	}
	b := &Backend{Settings: map[string]string{}, Unknown: map[string]bool{}}
	b.read("", file.Body)
	if len(b.Unknown) > 0 {
		return nil, fmt.Errorf("%s: a setting is not a literal value", name)
	}
	return b.Settings, nil
}

// VariableNames are the variables that a file of values gives.
func VariableNames(name string, data []byte) []string {
	parser := hclparse.NewParser()
	parse := parser.ParseHCL
	if strings.HasSuffix(name, ".json") {
		parse = parser.ParseJSON
	}
	file, _ := parse(data, name)
	if file == nil {
		return nil // the tool itself refuses it
	}
	attributes, _ := file.Body.JustAttributes()
	return slices.Sorted(maps.Keys(attributes))
}
