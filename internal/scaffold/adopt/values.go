package adopt

import (
	"maps"
	"slices"

	"github.com/hashicorp/hcl/v2/hclparse"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// give takes a value into the document, or only its name when it is a secret; false then.
func (r *root) give(name string, value *document.Node, secret bool) bool {
	if v, _ := r.module.Variable(name); secret || v.Secret || looksSecret(name, literal(value)) {
		r.variables = append(r.variables, scaffold.Variable{Name: name, Secret: true})
		return false
	}
	r.variables = append(r.variables, scaffold.Variable{Name: name, Value: value})
	return true
}

// readValues takes the values of a .tfvars file that another tool passed to Terraform, if there is one.
func (r *root) readValues(file string) {
	data, err := r.tree.ReadFile(file)
	if err != nil {
		return
	}
	parsed, _ := hclparse.NewParser().ParseHCL(data, file)
	if parsed == nil {
		return // Terraform itself refuses it
	}
	attributes, _ := parsed.Body.JustAttributes()
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		value, diagnostics := attributes[name].Expr.Value(nil)
		if _, declared := r.module.Variable(name); !declared || diagnostics.HasErrors() {
			continue
		}
		text, err := ctyjson.Marshal(value, value.Type())
		if err != nil {
			continue
		}
		if n, err := document.Decode("values.json", []byte(`{"value": `+string(text)+`}`)); err == nil {
			r.give(name, n.Get("value"), false)
		}
	}
}

// looksSecret tells whether the name of a value speaks of a secret, or one stands inside of the value.
func looksSecret(name string, value *document.Node) bool {
	text := document.CanonicalJSON(document.NewMap(document.NewField(name, value)))
	return len(driver.SecretsFromEnv([]string{"VALUE=" + string(text)})) > 0
}

// literal is a value without what its references say.
func literal(value *document.Node) *document.Node {
	if value.Has("fromReceipt") {
		return document.NewNull()
	}
	return rewritten(value, func(_ int, child *document.Node) *document.Node { return literal(child) })
}

func rewritten(value *document.Node, change func(i int, child *document.Node) *document.Node) *document.Node {
	out, _ := value.Rewritten(func(i int, child *document.Node) (*document.Node, error) { return change(i, child), nil }) // no change fails
	return out
}
