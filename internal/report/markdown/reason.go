package markdown

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// why returns the text of a Unit's "Why" cell: its reason or the cause of its failure, shortened to one line and escaped.
func why(u report.UnitResult) string {
	text := cmp.Or(u.Reason, errorLine(u.Err))
	if u.Outcome == report.Failed {
		text = failureMessage(u)
	}
	text = strings.Join(strings.Fields(firstLine(text)), " ")
	if runes := []rune(text); len(runes) > 160 {
		text = string(runes[:159]) + "…"
	}
	return inline(text)
}

// exitStatus matches the end of the first line of a failed command's error. The command's last output follows that line.
var exitStatus = regexp.MustCompile(`exit status \d+:?$`)

// failureMessage returns the cause of a failure in one line. If that line ends with an exit status, the status is replaced
// by the last line that the command printed, or by the whole output of a plan check.
func failureMessage(u report.UnitResult) string {
	line := errorLine(cmp.Or(u.Err, u.Reason))
	_, output, _ := strings.Cut(strings.TrimSpace(u.Err), "\n")
	message := output[strings.LastIndexByte(output, '\n')+1:]
	if u.Blocked { // checks print their findings first, and totals last
		message = cmp.Or(u.CheckOutput, message)
	}
	if words := strings.Fields(message); len(words) > 0 {
		return exitStatus.ReplaceAllLiteralString(line, strings.Join(words, " "))
	}
	return line
}

// errorLine returns the tool's first error message, or else the first line.
func errorLine(text string) string {
	for line := range strings.Lines(text) {
		if message, ok := wording.ToolError(line); ok {
			return message
		}
	}
	return firstLine(text)
}

func firstLine(s string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(s), "\n")
	return line
}
