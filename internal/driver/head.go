package driver

import "strings"

// A Head keeps the start of a tool's output for a report. Each Write is one line. Head drops the first line that would exceed Most
// bytes, and all later ones.
type Head struct {
	Most int
	// DroppedLines and DroppedBytes count the output that Text lacks.
	DroppedLines, DroppedBytes int

	text strings.Builder
}

func (h *Head) Write(line []byte) (int, error) {
	if h.DroppedLines > 0 || h.text.Len()+len(line) > h.Most {
		h.DroppedLines++
		h.DroppedBytes += len(line)
		return len(line), nil
	}
	return h.text.Write(line)
}

// Text returns the lines that were kept.
func (h *Head) Text() string { return h.text.String() }
