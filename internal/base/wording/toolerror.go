package wording

import "strings"

// preambles begin errors that only announce the one that says what is wrong.
var preambles = []string{"Terraform encountered problems", "OpenTofu encountered problems"}

// ToolError is what a line of a tool's output names as an error: "Error: Unsupported argument", framed or not. An error that announces
// others is none.
func ToolError(line string) (message string, ok bool) {
	message, ok = strings.CutPrefix(strings.TrimSpace(strings.TrimLeft(line, "│╷╵ \t")), "Error: ")
	for _, p := range preambles {
		ok = ok && !strings.HasPrefix(message, p)
	}
	return message, ok && message != ""
}
