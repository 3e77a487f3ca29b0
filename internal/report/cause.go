package report

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Cause reduces a failure to its first line and the first error in the tool's output.
func Cause(failure string) string {
	lines := sanitize.Lines(strings.TrimSpace(failure))
	head := strings.TrimSuffix(strings.TrimSpace(lines[0]), ":")
	if len(lines) == 1 {
		return head
	}
	last := ""
	for _, line := range lines[1:] {
		if message, ok := wording.ToolError(line); ok {
			return head + ": " + message
		}
		if line = strings.TrimSpace(strings.TrimLeft(line, "│╷╵ ")); line != "" {
			last = line
		}
	}
	if strings.HasSuffix(strings.TrimSpace(lines[0]), ":") && last != "" {
		return head + ": " + last
	}
	return head
}
