package config

import (
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclparse"
)

// Features are the language features of a root module that affect how its saved plans are applied.
type Features struct {
	// Ephemeral reports a variable whose value is not stored in a plan.
	Ephemeral bool
	// Encryption reports an OpenTofu encryption block.
	Encryption bool
}

// ReadFeatures inspects the module in dir. It skips unreadable files, which the tool itself reports.
func ReadFeatures(tree Tree, dir string, tofu bool) Features {
	var found Features
	parser := hclparse.NewParser()
	for _, f := range listFiles(tree, dir, tofu) {
		data, err := tree.ReadFile(f.path)
		if err != nil {
			continue
		}
		parse := parser.ParseHCL
		if strings.HasSuffix(f.name, ".json") {
			parse = parser.ParseJSON
		}
		file, _ := parse(data, f.name)
		if file == nil {
			continue
		}
		top, _, _ := file.Body.PartialContent(&hcl.BodySchema{
			Blocks: []hcl.BlockHeaderSchema{{Type: "terraform"}, {Type: "variable", LabelNames: []string{"name"}}},
		})
		for _, block := range top.Blocks {
			content, _, _ := block.Body.PartialContent(&hcl.BodySchema{
				Attributes: []hcl.AttributeSchema{{Name: "ephemeral"}},
				Blocks:     []hcl.BlockHeaderSchema{{Type: "encryption"}},
			})
			found.Ephemeral = found.Ephemeral || len(content.Attributes) > 0
			found.Encryption = found.Encryption || len(content.Blocks) > 0
		}
	}
	return found
}
