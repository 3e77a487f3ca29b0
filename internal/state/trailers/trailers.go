// Package trailers reads the source commits that the message of a desired commit records. Package publish writes them.
// It also records who requested a commit.
package trailers

import (
	"regexp"
	"strings"
)

// The keys of the trailers. Candidates omit both, because the Python implementation recognizes a candidate by its message.
const (
	SourceKey = "Source-Revision"
	NewestKey = "Newest-Source-Revision"
)

var line = regexp.MustCompile(`(?m)^(` + SourceKey + `|` + NewestKey + `): ([0-9a-f]{40})$`)

// Source returns the source commit that a desired commit applied, or "" if its message does not record one.
func Source(message string) string { return first(message, SourceKey) }

// Newest returns a newer source commit that had been applied to other Units, or "".
func Newest(message string) string { return first(message, NewestKey) }

// first returns the commit in the first trailer with a key. The subject is never a trailer.
func first(message, key string) string {
	_, body, _ := strings.Cut(message, "\n")
	for _, match := range line.FindAllStringSubmatch(body, -1) {
		if match[1] == key {
			return match[2]
		}
	}
	return ""
}

// RequesterKey is the key of the trailer that names the user who requested a commit.
const RequesterKey = "Requested-By"

// WithRequester returns a message with that trailer, unless by is "".
func WithRequester(message, by string) string { return With(message, RequesterKey, by) }

// With returns a message with a further trailer, unless the value is "".
func With(message, key, value string) string {
	if value == "" {
		return message
	}
	text := strings.TrimRight(message, "\n") + "\n"
	if !strings.Contains(text, "\n\n") { // it has no trailers yet
		text += "\n"
	}
	return text + key + ": " + strings.Join(strings.Fields(value), " ")
}
