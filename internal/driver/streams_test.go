package driver_test

import (
	"strings"
	"testing"
	"time"
)

// A stalledWriter blocks its first write for longer than Run waits for the pipes of a tool that has exited.
type stalledWriter struct{ text strings.Builder }

func (w *stalledWriter) Write(p []byte) (int, error) {
	if w.text.Len() == 0 {
		time.Sleep(3 * time.Second)
	}
	return w.text.Write(p)
}

func TestCommandKeepsOutputForASlowWriter(t *testing.T) {
	t.Parallel()
	for _, stream := range []string{"log", "standard output"} {
		t.Run(stream, func(t *testing.T) {
			t.Parallel()
			// The output fits into a pipe, but not into one read.
			c := shell(`seq 10000; echo last line`)
			out := &stalledWriter{}
			if stream == "log" {
				c.Log = out
			} else {
				c.Stdout = out
			}
			if err := c.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			if want, got := 10001, strings.Count(out.text.String(), "\n"); got != want {
				t.Errorf("want %d lines, got %d", want, got)
			}
		})
	}
}
