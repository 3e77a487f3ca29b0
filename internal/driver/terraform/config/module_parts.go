package config

import (
	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// ModuleParts returns the results of driver.ModuleReader for a file in native syntax. Of a malformed file, it reads what the parser recovers.
func ModuleParts(name string, data []byte) (declared, used []string) {
	if !IsNativeFile(name) {
		return nil, nil
	}
	file, _ := parse(name, data) // the tool reports the errors
	body, _ := file.Body.(*hclsyntax.Body)
	for _, b := range body.Blocks {
		if (b.Type == "variable" || b.Type == "output") && len(b.Labels) > 0 {
			declared = append(declared, b.Type+" "+b.Labels[0])
		} else if b.Type == "module" {
			for argument := range b.Body.Attributes {
				used = append(used, "variable "+argument)
			}
		}
	}
	counted := map[hcl.Pos]bool{}                                            // a reference with an index is several nodes that start alike
	_ = hclsyntax.VisitAll(body, func(node hclsyntax.Node) hcl.Diagnostics { // it returns no diagnostics
		if names := namesIn(node); len(names) > 2 && names[0] == "module" && !counted[node.Range().Start] {
			counted[node.Range().Start] = true
			used = append(used, "output "+names[2])
		}
		return nil
	})
	return declared, used
}

// namesIn returns the names of a reference without its indexes and splats. Other nodes have none.
func namesIn(node hclsyntax.Node) []string {
	switch e := node.(type) {
	case *hclsyntax.ScopeTraversalExpr:
		return namesOf(e.Traversal)
	case *hclsyntax.RelativeTraversalExpr:
		return append(namesIn(e.Source), namesOf(e.Traversal)...)
	case *hclsyntax.IndexExpr:
		return namesIn(e.Collection)
	case *hclsyntax.SplatExpr:
		return append(namesIn(e.Source), namesIn(e.Each)...)
	}
	return nil
}

// namesOf returns the names of a traversal without its indexes.
func namesOf(t hcl.Traversal) (names []string) {
	for _, step := range t {
		if _, isIndex := step.(hcl.TraverseIndex); !isIndex {
			names = append(names, stepsOf(hcl.Traversal{step})...)
		}
	}
	return names
}
