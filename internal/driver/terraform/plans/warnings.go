package plans

import (
	"regexp"
	"strings"
)

// Limits for the tool's warnings.
const (
	maxWarnings    = 50
	maxWarningSize = 4 << 10
)

// progressLine matches a line of progress or of a provisioner, which starts with the address of a resource. The warning of a backend
// comes before those lines.
var progressLine = regexp.MustCompile(`^[\pL_][\pL\pN_-]*\.(?:[\pL\pN_.-]|\[\d+\]|\["(?:[^"\\]|\\.)*"\])+(?: \([^)]*\))?: `)

// A WarningReader extracts the warnings from the tool's output, as "summary: explanation".
type WarningReader struct {
	found   []string
	current []string
	size    int
	open    bool
}

// Line reads the next line of the output.
func (w *WarningReader) Line(line string) {
	line = withoutBorder(strings.TrimRight(colorCode.ReplaceAllString(line, ""), "\r\n"))
	if summary, ok := strings.CutPrefix(line, "Warning: "); ok {
		w.end()
		w.open = true
		w.current = []string{summary}
		w.size = len(summary)
		return
	}
	if !w.open {
		return
	}
	if progressLine.MatchString(line) || planHeading.MatchString(line) {
		w.end()
		return
	}
	others := []string{"Error: ", "───", borderEnd, "Acquiring state lock", "Releasing state lock", "Apply complete!", "Destroy complete!", "Outputs:"}
	for _, other := range others {
		if strings.HasPrefix(line, other) {
			w.end()
			return
		}
	}
	w.size += len(line)
	if w.size <= maxWarningSize {
		w.current = append(w.current, line)
	}
}

// end closes the warning that is being read.
func (w *WarningReader) end() {
	if !w.open {
		return
	}
	w.open = false
	if len(w.found) == maxWarnings {
		return
	}
	text := w.current[0]
	if rest := strings.TrimSpace(strings.Join(w.current[1:], "\n")); rest != "" {
		text += ":\n" + rest
	}
	w.found = append(w.found, text)
}

// Warnings returns the warnings of the whole output.
func (w *WarningReader) Warnings() []string {
	w.end()
	return w.found
}

// Warnings returns the tool's warnings.
func (o *Output) Warnings() []string { return o.warnings.Warnings() }
