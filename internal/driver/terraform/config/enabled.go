package config

import "github.com/hashicorp/hcl/v2"

// enabledKey is the name under which argumentsOf lists OpenTofu's lifecycle { enabled }, which acts like a count of zero or one. No
// ordinary argument can have this name.
const enabledKey = "lifecycle.enabled"

var lifecycleSchema = &hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "lifecycle"}}}

// argumentsOf returns the arguments of a resource, data source or module call, including enabledKey. It ignores other nested blocks, and
// leaves it to the tool to report malformed ones.
func argumentsOf(body hcl.Body) hcl.Attributes {
	arguments, _ := body.JustAttributes()
	content, _, _ := body.PartialContent(lifecycleSchema)
	for _, lifecycle := range content.Blocks {
		if settings, _ := lifecycle.Body.JustAttributes(); settings["enabled"] != nil {
			arguments[enabledKey] = settings["enabled"]
		}
	}
	return arguments
}
