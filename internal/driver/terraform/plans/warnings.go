package plans

import "strings"

// Limits for the tool's warnings.
const (
	maxWarnings    = 50
	maxWarningSize = 4 << 10
)

// A warningReader extracts the warnings from the tool's output, as "summary: explanation".
type warningReader struct {
	found   []string
	current []string
	size    int
	open    bool
}

func (w *warningReader) line(line string) {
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
	for _, other := range []string{"Error: ", "───", "Releasing state lock", "Apply complete!", "Destroy complete!", "Outputs:"} {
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
func (w *warningReader) end() {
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

// Warnings returns the tool's warnings.
func (o *Output) Warnings() []string {
	o.warnings.end()
	return o.warnings.found
}
