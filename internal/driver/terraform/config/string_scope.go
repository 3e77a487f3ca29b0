package config

import (
	"encoding/json"
	"io/fs"
	"path"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
)

const (
	// Unknown stands for a part of a string that only Terraform can compute. No path contains it.
	Unknown = "\x00"
	// maxPath limits the length of an evaluated string, which nested templates could otherwise double at each level.
	maxPath = 4096
)

// A stringScope evaluates the strings of one module instance. Its keys are names such as "var.site" and "local.dir".
// Unlike a scope, it runs no functions or loops, so it is safe on untrusted input.
type stringScope struct {
	definitions map[string]hclsyntax.Expression
	values      map[string]string
}

func newStringScope(dir string, blocks []*hclsyntax.Block, arguments map[string]string) *stringScope {
	s := &stringScope{
		definitions: map[string]hclsyntax.Expression{},
		values:      map[string]string{"path.module": dir, "path.root": ".", "path.cwd": "."},
	}
	for name, value := range arguments {
		s.values["var."+name] = value
	}
	for _, block := range blocks {
		for name, attribute := range block.Body.Attributes {
			switch {
			case block.Type == "locals":
				s.definitions["local."+name] = attribute.Expr
			case block.Type == "variable" && name == "default" && len(block.Labels) == 1:
				s.definitions["var."+block.Labels[0]] = attribute.Expr
			}
		}
	}
	return s
}

// eval returns the string that an expression yields, with Unknown in place of the parts that it cannot compute.
func (s *stringScope) eval(expr hclsyntax.Expression) string {
	switch e := expr.(type) {
	case *hclsyntax.LiteralValueExpr:
		if e.Val.Type() == cty.String {
			return e.Val.AsString()
		}
	case *hclsyntax.TemplateExpr:
		text := ""
		for _, part := range e.Parts {
			text += s.eval(part)
			if len(text) > maxPath {
				return Unknown
			}
		}
		return text
	case *hclsyntax.TemplateWrapExpr:
		return s.eval(e.Wrapped)
	case *hclsyntax.ParenthesesExpr:
		return s.eval(e.Expression)
	case *hclsyntax.FunctionCallExpr:
		if e.Name == "abspath" && len(e.Args) == 1 {
			return s.eval(e.Args[0])
		}
	case *hclsyntax.ScopeTraversalExpr:
		return s.lookup(nameOf(e))
	}
	return Unknown
}

func (s *stringScope) lookup(name string) string {
	if _, known := s.values[name]; !known {
		s.values[name] = Unknown // ends cycles
		s.values[name] = s.eval(s.definitions[name])
	}
	return s.values[name]
}

// nameOf returns the name of a two-part reference such as var.site, or "" for any other expression.
func nameOf(e hclsyntax.Expression) string {
	if reference, ok := e.(*hclsyntax.ScopeTraversalExpr); ok && len(reference.Traversal) == 2 {
		if attribute, ok := reference.Traversal[1].(hcl.TraverseAttr); ok {
			return reference.Traversal.RootName() + "." + attribute.Name
		}
	}
	return ""
}

// StringVariables returns the string variables that a module's automatic var files and the given ones assign. Later files win.
func StringVariables(tree fs.FS, dir string, varFiles []string) map[string]string {
	values := map[string]string{}
	s := newStringScope(".", nil, nil)
	for _, name := range append(AutoVarFiles(tree, dir), varFiles...) {
		name = path.Join(dir, name)
		if path.Ext(name) == ".json" {
			data, _ := fs.ReadFile(tree, name) // the tool reports an unreadable file
			_ = json.Unmarshal(data, &values)  // values of other types are not paths
			continue
		}
		for variable, attribute := range nativeBody(tree, name).Attributes {
			values[variable] = s.eval(attribute.Expr)
		}
	}
	return values
}
