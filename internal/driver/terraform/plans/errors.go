package plans

import "strings"

// A Diagnostic is an error that the tool has printed. Detail is its snippet and its explanation, as words that each follow one space and
// end with one.
type Diagnostic struct{ Summary, Detail string }

// maxErrorText limits the errors that an errorReader keeps, in bytes.
const maxErrorText = 4 << 20

// An errorReader extracts the errors from the tool's output.
type errorReader struct {
	found []Diagnostic
	open  bool
	size  int
}

// borderEnd is the line below a diagnostic that has a border.
const borderEnd = "╵"

// withoutBorder removes the border that a remote run prints beside its diagnostics, despite -no-color.
func withoutBorder(line string) string {
	if line == "╷" {
		return ""
	}
	if text, bordered := strings.CutPrefix(line, "│"); bordered {
		return strings.TrimPrefix(text, " ")
	}
	return line
}

func (r *errorReader) line(line string) {
	summary, starts := strings.CutPrefix(line, "Error: ")
	ends := strings.HasPrefix(line, "Warning: ") || line == borderEnd || r.size >= maxErrorText
	r.open = (r.open || starts) && !ends
	if !r.open {
		return
	}
	r.size += len(line)
	if starts {
		r.found = append(r.found, Diagnostic{Summary: summary, Detail: " "})
	} else if words := strings.Fields(line); len(words) > 0 {
		r.found[len(r.found)-1].Detail += strings.Join(words, " ") + " "
	}
}

// Errors returns the tool's errors.
func (o *Output) Errors() []Diagnostic { return o.errors.found }

// ErrorsIn returns the errors in the output of any command.
func ErrorsIn(text string) []Diagnostic {
	var r errorReader
	for line := range strings.Lines(text) {
		r.line(withoutBorder(strings.TrimRight(line, "\r\n")))
	}
	return r.found
}
