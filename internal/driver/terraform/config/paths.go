package config

import (
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// A Path is a relative path with ".." that a string in a module names, such as "${path.module}/../shared/policy.json". It suggests that
// the module reads a file outside its directory.
type Path struct {
	// OfModule reports that Name is relative to the module instead of the root module.
	OfModule bool
	Name     string
}

// readExpressions collects the paths that a file's expressions name, and whether they use the workspace or read a file outside the checkout.
func (m *Module) readExpressions(body *hclsyntax.Body) {
	_ = hclsyntax.VisitAll(body, func(n hclsyntax.Node) hcl.Diagnostics { // the visitor returns no diagnostics
		switch expression := n.(type) {
		case *hclsyntax.TemplateExpr:
			if p := pathIn(expression); leadsUp(p.Name) && !slices.Contains(m.Paths, p) {
				m.Paths = append(m.Paths, p)
			}
		case *hclsyntax.FunctionCallExpr:
			m.LooksUp = m.LooksUp || mayReadOutside(expression)
		case *hclsyntax.ScopeTraversalExpr:
			m.UsesWorkspace = m.UsesWorkspace || isWorkspace(expression)
		}
		return nil
	})
}

// pathIn interprets a string template as a path. If a part is computed, the result ends with the last directory before that part:
// "../policies/${var.name}.json" gives "../policies/".
func pathIn(text *hclsyntax.TemplateExpr) Path {
	var p Path
	for i, part := range text.Parts {
		if literal, ok := part.(*hclsyntax.LiteralValueExpr); ok && literal.Val.Type() == cty.String {
			p.Name += literal.Val.AsString()
			continue
		}
		if name := nameOf(part); i == 0 && strings.HasPrefix(name, "path.") {
			p.OfModule = name == "path.module"
			p.Name = "."
			continue
		}
		p.Name = p.Name[:strings.LastIndex(p.Name, "/")+1]
		break
	}
	return p
}

// leadsUp reports whether a string looks like a relative path that contains "..".
func leadsUp(name string) bool {
	return !strings.HasPrefix(name, "/") && !strings.ContainsAny(name, "\n\x00") && slices.Contains(strings.Split(name, "/"), "..")
}

func isWorkspace(e hclsyntax.Expression) bool {
	return slices.Contains([]string{"terraform.workspace", "terraform.env", "tofu.workspace", "tofu.env"}, nameOf(e))
}
