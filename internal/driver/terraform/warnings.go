package terraform

import (
	"strings"
)

// The limits of what is kept of the tool's warnings.
const (
	maxWarnings    = 50
	maxWarningSize = 4 << 10
)

// warnings picks the tool's warnings out of what it prints, each with its explanation: "summary: explanation".
type warnings struct {
	found   []string
	left    int // how many more there were
	current []string
	size    int
	open    bool
}

func (w *warnings) line(line string) {
	if summary, ok := strings.CutPrefix(line, "Warning: "); ok {
		w.end()
		w.open, w.current, w.size = true, []string{summary}, len(summary)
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
	if w.size += len(line); w.size <= maxWarningSize {
		w.current = append(w.current, line)
	}
}

// end closes the warning that is being read.
func (w *warnings) end() {
	if !w.open {
		return
	}
	w.open = false
	if len(w.found) == maxWarnings {
		w.left++
		return
	}
	text := w.current[0]
	if rest := strings.TrimSpace(strings.Join(w.current[1:], "\n")); rest != "" {
		text += ":\n" + rest
	}
	w.found = append(w.found, text)
}

// add is for what the driver itself warns of.
func (w *warnings) add(text string) {
	w.end()
	w.found = append(w.found, text)
}

// list returns the warnings.
func (w *warnings) list() []string {
	w.end()
	return w.found
}
