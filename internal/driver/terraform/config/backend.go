package config

import (
	"fmt"
	"io/fs"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// A Backend is a backend block, or a cloud block as the backend of type "cloud".
type Backend struct {
	Type string
	// Settings holds the literal settings. Nested ones have names such as "workspaces.name".
	Settings map[string]string
	// Unknown holds the names of the settings that are not literal, such as those that use variables in OpenTofu.
	Unknown map[string]bool
}

// readBackend sets the module's Backend from the body of a terraform block.
func (m *Module) readBackend(body hcl.Body) {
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

// read adds the attributes and nested blocks of a body. JSON does not distinguish blocks from objects.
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
	attributes, _ := body.JustAttributes() // the tool reports malformed settings
	for name, attribute := range attributes {
		b.set(prefix+name, attribute.Expr)
	}
}

// set records a setting with its value if that is literal, and as unknown otherwise.
func (b *Backend) set(name string, expression hcl.Expression) {
	value, diagnostics := expression.Value(nil)
	if diagnostics.HasErrors() || !value.IsWhollyKnown() {
		b.Unknown[name] = true
		return
	}
	flatten(name, value, b.Settings)
}

// flatten stores a value's scalars under dotted names, and skips nulls.
func flatten(name string, value cty.Value, into map[string]string) {
	switch t := value.Type(); {
	case value.IsNull():
		return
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
		text, err := convert.Convert(value, cty.String)
		if err != nil || text.IsNull() {
			return // no setting has such a value
		}
		into[name] = text.AsString()
	}
}

// ReadSettings reads a -backend-config or var file into the form of Backend.Settings.
func ReadSettings(tree fs.FS, name string) (map[string]string, error) {
	body, err := parseFile(tree, name)
	if err != nil {
		return nil, err
	}
	b := &Backend{Settings: map[string]string{}, Unknown: map[string]bool{}}
	b.read("", body)
	if len(b.Unknown) > 0 {
		return nil, fmt.Errorf("%s: a setting is not a literal value", name)
	}
	return b.Settings, nil
}
