package terraform

import (
	"cmp"
	"context"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An apply can create a secret that the plan did not know, and its warnings can quote that secret. They therefore reach reports without the
// values of expressions, and with the error_message of a condition as its file has it.

var (
	// failedCondition matches the summary of a warning whose text is an error_message.
	failedCondition = regexp.MustCompile(`^[^\n]*(assertion|condition) failed:`)
	// warningPlace matches the location of a warning, and checkPlace one in a check block.
	warningPlace = regexp.MustCompile(`(?m)^ *on (.+?) line (\d{1,9})\b.*$`)
	checkPlace   = regexp.MustCompile(`(?m)^ *on .+? line \d+, in check "`)
	// valueLine matches a line below the quoted source, which has the value of an expression.
	valueLine = regexp.MustCompile(`\n *[├│].*`)
)

// addApplyWarnings adds the warnings of a successful apply to those of its plan. The apply has evaluated all check blocks again, so it
// drops their earlier results.
func (s *session) addApplyWarnings(ctx context.Context, printed []string) {
	s.warned = slices.DeleteFunc(s.warned, checkPlace.MatchString)
	added := slices.DeleteFunc(withoutNewValues(printed, s.cli.dir), func(warning string) bool {
		return slices.ContainsFunc(s.warned, func(planned string) bool { return valueLine.ReplaceAllString(planned, "") == warning })
	})
	if len(added) == 0 {
		return
	}
	s.cli.maskStateSecrets(ctx) // the text of a provider may quote one too
	for _, warning := range added {
		s.warned.add(s.cli.options.Mask.String(warning))
	}
}

// withoutNewValues returns the warnings of an apply without the values that the tool has put into them. dir is the tool's directory.
func withoutNewValues(printed []string, dir string) (safe []string) {
	inMessage := false
	for _, warning := range printed {
		place := warningPlace.FindStringSubmatch(warning)
		switch {
		case place == nil && inMessage: // a line of the last error_message starts with "Warning:"
		case failedCondition.MatchString(warning):
			inMessage = true
			safe = append(safe, conditionWarning(warning, place, dir))
		default:
			inMessage = false
			safe = append(safe, valueLine.ReplaceAllString(warning, ""))
		}
	}
	return safe
}

// conditionWarning returns the summary and the location of a failed condition, with the error_message from its file. place is the match
// of warningPlace, or nil.
func conditionWarning(warning string, place []string, dir string) string {
	const inLog = "The log has its message."
	summary, _, _ := strings.Cut(warning, "\n")
	if place == nil {
		return summary + "\n" + inLog
	}
	content, _ := os.ReadFile(platform.Absolute(dir, place[1])) // an unreadable file has no message
	line, _ := strconv.Atoi(place[2])
	return summary + "\n" + strings.TrimSpace(place[0]) + "\n\n" + cmp.Or(config.ErrorMessageAt(content, line), inLog)
}
