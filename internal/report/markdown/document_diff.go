package markdown

import (
	"regexp"
	"strings"
)

// digestLine matches a changed line of a diff whose value is a digest, a commit or the ID of a future Receipt.
var digestLine = regexp.MustCompile(`^[+-]\s*(- )?[\w./-]+:\s*["']?(sha256:)?([0-9a-f]{32,64}|\(known after apply\))["']?\s*$`)

// changesOnlyDigests reports whether a diff changes only digests and revisions.
func changesOnlyDigests(diff string) bool {
	changed := false
	for line := range strings.Lines(diff) {
		fileHeader := strings.HasPrefix(line, "---") || strings.HasPrefix(line, "+++")
		addedOrRemoved := strings.HasPrefix(line, "+") || strings.HasPrefix(line, "-")
		if fileHeader || !addedOrRemoved {
			continue
		}
		if !digestLine.MatchString(strings.TrimRight(line, "\r\n")) {
			return false
		}
		changed = true
	}
	return changed
}
