package config

import (
	"io/fs"

	"github.com/hashicorp/hcl/v2"
)

// ComputesSources reports whether the module at the top of a tree takes the source or the version of a call from a variable or a local
// value, as OpenTofu and recent releases of Terraform allow.
func ComputesSources(tree fs.FS, tofu bool) bool {
	for _, f := range listFiles(tree, ".", tofu) {
		body, err := parseFile(tree, f.path)
		if err != nil {
			continue // the tool reports it
		}
		top, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "module", LabelNames: []string{"name"}}}})
		for _, call := range top.Blocks {
			content, _, _ := call.Body.PartialContent(&hcl.BodySchema{Attributes: []hcl.AttributeSchema{{Name: "source"}, {Name: "version"}}})
			for _, argument := range content.Attributes {
				if len(argument.Expr.Variables()) > 0 {
					return true
				}
			}
		}
	}
	return false
}
