package console

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Colour reports whether a stream should be coloured. Empty variables count as unset, and FORCE_COLOR=0 turns colour off.
func Colour(getenv func(string) string, isTerminal, isRegularFile bool) bool {
	switch force := getenv("FORCE_COLOR"); {
	case getenv("NO_COLOR") != "":
		return false
	case force != "":
		return force != "0"
	case isRegularFile || strings.EqualFold(getenv("TERM"), "dumb"):
		return false
	case isTerminal:
		return true
	}
	switch strings.ToLower(strings.TrimSpace(getenv("CI"))) {
	case "", "0", "false", "no", "off":
		return false
	}
	return true
}

// A role is the meaning of a piece of text, such as a name or a warning. It determines the colour.
type role int

const (
	text role = iota
	heading
	entity
	environment
	revision
	muted
	success
	warning
	failure
	focus
	label
)

// paint wraps text in the role's escape sequence.
func (r role) paint(s string) string {
	if s == "" {
		return ""
	}
	const end = "\x1b[0m"
	switch r {
	case heading, entity, focus:
		return "\x1b[1;36m" + s + end
	case environment:
		return "\x1b[3;4m" + s + "\x1b[23;24m"
	case revision, warning:
		return "\x1b[1;33m" + s + end
	case muted:
		return "\x1b[2m" + s + end
	case success:
		return "\x1b[1;32m" + s + end
	case failure:
		return "\x1b[1;31m" + s + end
	case label:
		return "\x1b[1m" + s + end
	default:
		return s
	}
}

// PaintEntity colours the name of a Unit, a ref or an artifact.
func PaintEntity(name string) string { return entity.paint(name) }

// wordRole returns the role of the status word that begins a line. message is the rest of the line. It matters for RESULT, APPLY and
// PLAN, whose colour follows the outcome: "APPLY FAILED: db" is red.
func wordRole(word, message string) role {
	switch word {
	case "RESULT", "APPLY", "PLAN":
		verdict, _, _ := strings.Cut(strings.ToUpper(message), ":")
		switch {
		case strings.HasPrefix(verdict, "FAILED"):
			return failure
		case verdict == "DRIFT":
			return warning
		case verdict == "CLEAN" || verdict == "VALID" || strings.HasPrefix(verdict, "SUCCEEDED"):
			return success
		}
	}
	switch word {
	case "UNCHANGED":
		return muted
	case "DONE", "CLEAN", "VALID", "KEEP", "UPDATE", "OBSERVE", "MATERIALIZED", "UP TO DATE", "ADDED", "UPDATED":
		return success
	case "WAIT", "REFRESH", "SKIP", "RETRY", "DRY", "MANUAL", "DRIFT", "UNSCOPED", "APPROVE", "DECLINED", "WARN", "LOCKED", "UNSAVED":
		return warning
	case report.LabelFailed, report.LabelBlocked, report.LabelError, report.LabelInvalid:
		return failure
	case "READY", "CHANGED", "RUN", "NEXT", "PROMOTE", "PIN", "VERIFY", "PLAN", "REVIEW":
		return focus
	}
	return label
}

// PaintDiff colours the lines of a unified diff.
func PaintDiff(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		body, hasBreak := strings.CutSuffix(line, "\n")
		b.WriteString(diffRole(body).paint(body))
		if hasBreak {
			b.WriteString("\n")
		}
	}
	return b.String()
}

// diffRole returns the role of a line of a unified diff.
func diffRole(line string) role {
	switch {
	case strings.HasPrefix(line, "+++ "), strings.HasPrefix(line, "--- "):
		return label
	case strings.HasPrefix(line, "+"):
		return success
	case strings.HasPrefix(line, "-"):
		return failure
	case strings.HasPrefix(line, "@"):
		return muted
	}
	return text
}
