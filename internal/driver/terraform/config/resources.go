package config

import "github.com/hashicorp/hcl/v2"

// DeclaresResources reports whether a file adds resources or module calls to its module. An override file only changes them.
func DeclaresResources(name string, data []byte) bool {
	if spelled, _ := terraformName(name); !IsModuleFile(name) || isOverrideFile(spelled) {
		return false
	}
	file, _ := parse(name, data) // the blocks before an error count
	content, _, _ := file.Body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{
		{Type: "resource", LabelNames: []string{"type", "name"}}, {Type: "module", LabelNames: []string{"name"}}}})
	return content != nil && len(content.Blocks) > 0
}
