package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// reason returns the reason to store for a waiting Unit. If the stored reason already describes the same wait, it is kept. The Python
// implementation words reasons differently, and the two would otherwise keep committing rewordings.
func (r *resolver) reason(in *unitInput) string {
	if in.refused != nil {
		return in.refusedReason
	}
	first := in.waits[0]
	stored, ok := r.State.Blocks[in.name]
	if ok && describesWait(stored, first) {
		return stored
	}
	return first.Error()
}

// describesWait reports whether a stored reason describes this wait. It has to look for words, because the desired branch stores
// only the text, which the Python implementation or an earlier release may have written.
func describesWait(stored string, wait *expression.Unavailable) bool {
	if strings.HasPrefix(stored, string(expression.NotDeployed)) {
		return stored == wait.Error()
	}
	words := strings.ToLower(stored)
	if wait.Producer == "" {
		lapsed := strings.Contains(words, "valid")
		return strings.Contains(words, "promotion") && lapsed == (wait.Cause == expression.LapsedPromotion)
	}
	return mentions(stored, wait.Producer) && causeIn(words) == causeOf(wait.Cause)
}

// A causeKind classifies stored reasons. Missing, stale and unselected evidence are one kind, because the Python implementation does
// not distinguish them reliably.
type causeKind uint8

const (
	lacking causeKind = iota // the evidence is missing, stale or unselected
	differs                  // an artifact contradicts its Receipt
	refused                  // the value cannot be stored
)

// causeOf classifies the cause of a current wait.
func causeOf(c expression.Cause) causeKind {
	if c == expression.BadArtifact {
		return differs
	}
	return lacking
}

// causeIn classifies a stored reason, given in lower case. Only the text is stored, and another implementation may have written
// it.
func causeIn(words string) causeKind {
	switch {
	case strings.Contains(words, "cannot be stored"):
		return refused
	case strings.Contains(words, "stale"), strings.Contains(words, "outdated"), strings.Contains(words, "selected"):
		return lacking
	case strings.Contains(words, "artifact") && !strings.Contains(words, "receipt"), strings.Contains(words, "digest"),
		strings.Contains(words, "descriptor"):
		return differs
	}
	return lacking
}

// hint explains why a producer's evidence is unavailable. In particular it points out a misspelt name, which would wait forever.
func (r *resolver) hint(in *unitInput, wait *expression.Unavailable) string {
	producer := r.inputs[wait.Producer]
	current := r.State.Unit(wait.Producer)
	switch {
	case wait.Producer == "":
		return ""
	case wait.Cause == expression.OutputRemoved:
		return "deploy or promote a version of this Unit that no longer reads it"
	case resource.IsExternal(wait.Producer):
		return externalHint(r.State, wait.Producer)
	case wait.Producer == in.name:
		return "a Unit cannot read its own Receipt or artifacts"
	case producer == nil && current == nil:
		return fmt.Sprintf("no Unit %q is known; correct the name, or apply that Unit", wait.Producer)
	case producer == nil && current.Metadata.Deletion != nil:
		return fmt.Sprintf("Unit %q is being deleted", wait.Producer)
	case producer != nil && producer.refusedReason == notRendered:
		return fmt.Sprintf("Unit %q cannot be rendered", wait.Producer)
	case r.delays[wait.Producer].err != nil:
		return fmt.Sprintf("Unit %q cannot give up an object yet", wait.Producer)
	case producer != nil && producer.refused != nil:
		return fmt.Sprintf("Unit %q reads a value that cannot be stored", wait.Producer)
	case r.waitsFor(wait.Producer, in.name, map[string]bool{}): // any other wait ends without a correction
		return fmt.Sprintf("Unit %q waits itself", wait.Producer)
	}
	return ""
}

// waitsFor reports whether a Unit waits for a producer, directly or through Units that are not yet visited.
func (r *resolver) waitsFor(unit, producer string, visited map[string]bool) bool {
	in := r.inputs[unit]
	if in == nil || visited[unit] {
		return false
	}
	visited[unit] = true
	return slices.ContainsFunc(in.waits, func(w *expression.Unavailable) bool {
		return w.Producer == producer || r.waitsFor(w.Producer, producer, visited)
	})
}

// mentions reports whether text has name as a whole word.
func mentions(text, name string) bool {
	return slices.Contains(strings.FieldsFunc(text, separatesNames), name)
}

// separatesNames reports whether a character is anything but an ASCII letter, a digit, '-' or '/'.
func separatesNames(r rune) bool {
	switch {
	case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
		return false
	}
	return r != '-' && r != '/'
}
