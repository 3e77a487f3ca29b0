package config

import (
	"strings"

	"github.com/hashicorp/hcl/v2"
)

// movedFrom returns the sources of the moved blocks in a file, without their instance keys. It ignores malformed blocks.
func movedFrom(body hcl.Body) (sources []string) {
	top, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "moved"}}})
	for _, block := range top.Blocks {
		content, _, _ := block.Body.PartialContent(&hcl.BodySchema{Attributes: []hcl.AttributeSchema{{Name: "from"}}})
		if content.Attributes["from"] == nil {
			continue
		}
		steps, diagnostics := hcl.AbsTraversalForExpr(content.Attributes["from"].Expr)
		if diagnostics.HasErrors() {
			continue
		}
		names := []string{steps.RootName()}
		for _, step := range steps {
			if attribute, isName := step.(hcl.TraverseAttr); isName {
				names = append(names, attribute.Name)
			}
		}
		sources = append(sources, strings.Join(names, "."))
	}
	return sources
}
