package report

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Cause is the one line of a failure that says why: what went wrong and, of a tool's own words below it, the error that it names first.
func Cause(failure string) string {
	lines := sanitize.Lines(strings.TrimSpace(failure))
	head := strings.TrimSuffix(strings.TrimSpace(lines[0]), ":")
	if len(lines) == 1 {
		return head
	}
	last := ""
	for _, line := range lines[1:] {
		if said, ok := wording.ToolError(line); ok {
			return head + ": " + said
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
