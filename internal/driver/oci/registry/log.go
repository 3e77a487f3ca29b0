package registry

import (
	"fmt"
	"strings"
)

// Log writes one redacted line to the Unit's log.
func (s *Session) Log(line string) {
	_, _ = fmt.Fprintln(s.log, s.Redact(line)) // a full log must not stop the work
}

// Logf is Log for a line that needs formatting.
func (s *Session) Logf(format string, args ...any) { s.Log(fmt.Sprintf(format, args...)) }

// LogText logs text line by line, and returns it redacted.
func (s *Session) LogText(text string) string {
	for line := range strings.Lines(text) {
		s.Log(strings.TrimSuffix(line, "\n"))
	}
	return s.Redact(text)
}
