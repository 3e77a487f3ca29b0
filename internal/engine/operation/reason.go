package operation

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxReason limits the characters of a reason.
const maxReason = 1000

// Reason checks the reason that a user gives for a rollback or a hold, and folds it into one line so that it cannot forge a commit
// trailer. redact removes the secrets of the run from a text. It knows those of secretEnv only once the environment has been read, so
// callers check again then.
func Reason(reason string, redact func(string) string) (string, error) {
	if !utf8.ValidString(reason) {
		return "", errors.New("the reason is not valid UTF-8 text; write it again")
	}
	lines := strings.FieldsFunc(reason, func(r rune) bool { return strings.ContainsRune("\n\r\u2028\u2029", r) })
	folded := strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.Join(lines, " ")))
	switch n := utf8.RuneCountInString(folded); {
	case n == 0:
		return "", errors.New("the reason is blank; give a reason to record in the commit")
	case n > maxReason:
		return "", fmt.Errorf("the reason has %d characters, and the limit is %d; put the details elsewhere and refer to them", n, maxReason)
	case redact(reason) != reason || redact(folded) != folded: // folding breaks the colour codes that may interrupt a secret
		return "", &UsageError{Message: "the reason contains a secret of this run, and the commit would record it for ever; write it without"}
	}
	return folded, nil
}
