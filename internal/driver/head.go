package driver

import (
	"bytes"
	"fmt"
)

// A Head captures up to Most bytes of a tool's output. It drops the first Write that would exceed them, and all later ones, so it
// keeps only whole lines of a Command's Log.
type Head struct {
	Most int
	// DroppedWrites and DroppedBytes count the output that Text lacks.
	DroppedWrites, DroppedBytes int

	text bytes.Buffer
}

func (h *Head) Write(p []byte) (int, error) {
	if h.DroppedWrites > 0 || h.text.Len()+len(p) > h.Most {
		h.DroppedWrites++
		h.DroppedBytes += len(p)
		return len(p), nil
	}
	return h.text.Write(p)
}

// Text returns the output that was kept.
func (h *Head) Text() string { return h.text.String() }

// Bytes returns the whole output, or an error if it exceeded the limit.
func (h *Head) Bytes() ([]byte, error) {
	if h.DroppedBytes > 0 {
		return nil, fmt.Errorf("it printed %d bytes where at most %d make sense", h.text.Len()+h.DroppedBytes, h.Most)
	}
	return h.text.Bytes(), nil
}
