package config

import (
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

// A Path is a file or directory above a module that a text in its configuration names: the argument of file() or of
// templatefile(), the source of an archive.
type Path struct {
	// OfModule tells that it starts at the module; otherwise at the root module, where the tool runs.
	OfModule bool
	Name     string
}

// readExpressions collects the paths that a file's expressions name, and whether they use the workspace.
func (m *Module) readExpressions(body *hclsyntax.Body) {
	_ = hclsyntax.VisitAll(body, func(n hclsyntax.Node) hcl.Diagnostics {
		switch expression := n.(type) {
		case *hclsyntax.TemplateExpr:
			if p := pathIn(expression); leadsUp(p.Name) && !slices.Contains(m.Paths, p) {
				m.Paths = append(m.Paths, p)
			}
		case *hclsyntax.ScopeTraversalExpr:
			m.AsksWorkspace = m.AsksWorkspace || IsWorkspace(expression.Traversal)
		}
		return nil
	})
}

// pathIn is the text as a path, up to the directory in which something stands that is known only to the tool.
func pathIn(text *hclsyntax.TemplateExpr) Path {
	var p Path
	for i, part := range text.Parts {
		if literal, ok := part.(*hclsyntax.LiteralValueExpr); ok && literal.Val.Type() == cty.String {
			p.Name += literal.Val.AsString()
			continue
		}
		if from := placeOf(part); i == 0 && from != "" {
			p.OfModule, p.Name = from == "module", "."
			continue
		}
		p.Name = p.Name[:strings.LastIndex(p.Name, "/")+1]
		break
	}
	return p
}

// placeOf is which of path.module, path.root and path.cwd an expression is, "" for any other.
func placeOf(expression hclsyntax.Expression) string {
	scope, ok := expression.(*hclsyntax.ScopeTraversalExpr)
	if !ok || len(scope.Traversal) != 2 || scope.Traversal.RootName() != "path" {
		return ""
	}
	attribute, _ := scope.Traversal[1].(hcl.TraverseAttr)
	return attribute.Name
}

func leadsUp(name string) bool {
	return !strings.HasPrefix(name, "/") && !strings.ContainsAny(name, "\n\x00") && slices.Contains(strings.Split(name, "/"), "..")
}

// IsWorkspace reports whether a traversal is terraform.workspace or one of its aliases.
func IsWorkspace(t hcl.Traversal) bool {
	if len(t) != 2 || t.RootName() != "terraform" && t.RootName() != "tofu" {
		return false
	}
	attribute, ok := t[1].(hcl.TraverseAttr)
	return ok && (attribute.Name == "workspace" || attribute.Name == "env")
}
