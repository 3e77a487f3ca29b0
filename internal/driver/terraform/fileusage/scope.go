package fileusage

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
	maxPath = 4096
)

// A scope evaluates the strings of one module instance. Its keys are names such as "var.site" and "local.dir".
type scope struct {
	definitions map[string]hclsyntax.Expression
	values      map[string]string
}

func newScope(dir string, blocks []*hclsyntax.Block, arguments map[string]string) *scope {
	s := &scope{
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

func (s *scope) eval(expr hclsyntax.Expression) string {
	switch e := expr.(type) {
	case *hclsyntax.LiteralValueExpr:
		if e.Val.Type() == cty.String {
			return e.Val.AsString()
		}
	case *hclsyntax.TemplateExpr:
		text := ""
		for _, part := range e.Parts {
			if text += s.eval(part); len(text) > maxPath {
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
		return s.lookup(nameOf(e.Traversal))
	}
	return Unknown
}

func (s *scope) lookup(name string) string {
	if _, known := s.values[name]; !known {
		s.values[name] = Unknown // ends cycles
		s.values[name] = s.eval(s.definitions[name])
	}
	return s.values[name]
}

// nameOf returns a two-part name such as "var.site", or "".
func nameOf(t hcl.Traversal) string {
	if len(t) == 2 {
		if attribute, ok := t[1].(hcl.TraverseAttr); ok {
			return t.RootName() + "." + attribute.Name
		}
	}
	return ""
}

// ReadVarFile returns the string variables of a .tfvars or .tfvars.json file, and none if it cannot be read.
func ReadVarFile(tree fs.FS, name string) map[string]string {
	values := map[string]string{}
	if path.Ext(name) == ".json" {
		if data, err := fs.ReadFile(tree, name); err == nil {
			_ = json.Unmarshal(data, &values) // values of other types are not paths
		}
	} else if body := parseFile(tree, name); body != nil {
		s := newScope(".", nil, nil)
		for variable, attribute := range body.Attributes {
			values[variable] = s.eval(attribute.Expr)
		}
	}
	return values
}
