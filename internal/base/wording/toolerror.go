package wording

import "strings"

// preambles are the beginnings of the generic errors that Terraform and OpenTofu print before the specific one.
var preambles = []string{"Terraform encountered problems", "OpenTofu encountered problems"}

// ToolError extracts the message from a line such as "│ Error: Unsupported argument". It ignores preambles.
func ToolError(line string) (message string, ok bool) {
	message, ok = strings.CutPrefix(strings.TrimSpace(strings.TrimLeft(line, "│╷╵ \t")), "Error: ")
	for _, p := range preambles {
		ok = ok && !strings.HasPrefix(message, p)
	}
	return message, ok && message != ""
}
