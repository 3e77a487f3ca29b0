package planerrors

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var (
	// rejectedArgument matches the heading of a diagnostic about an argument that must be known, and the place of that argument.
	rejectedArgument = regexp.MustCompile(`^Invalid (for_each|count|import id) argument\s+on (\S+ line \d+)`)
	untilApply       = regexp.MustCompile(`(until|after)\s+apply`)
	// generatedName matches the local values that config.Rewrite puts in place of a variable or of another local value, and
	// generatedState those in place of a remote state.
	generatedName  = regexp.MustCompile(`local\.gitopsctr_(?:known_)?(var|local)_`)
	generatedState = regexp.MustCompile(`local\.gitopsctr_(?:known_)?data_terraform_remote_state_`)
	// generatedValue matches the other generated local values, which stand for nothing that the user wrote.
	generatedValue = regexp.MustCompile(`local\.gitopsctr_\w+(\[\d+\])?`)
)

// WithUserNames restores the references that config.Rewrite has replaced, in a text of the tool.
func WithUserNames(text string) string {
	text = generatedName.ReplaceAllString(text, "$1.")
	text = generatedState.ReplaceAllString(text, remoteStatePrefix)
	return generatedValue.ReplaceAllString(text, "(planned value)")
}

// UserNamesWriter returns a writer that applies WithUserNames. It takes whole lines.
func UserNamesWriter(to io.Writer) io.Writer { return userNames{to} }

type userNames struct{ to io.Writer }

func (w userNames) Write(line []byte) (int, error) {
	_, err := io.WriteString(w.to, WithUserNames(string(line)))
	return len(line), err
}

// InUserTerms rewords the failed plan of a rewritten module, whose text the user has never seen. If the tool has only rejected unknown
// values, the error becomes one line: the module is valid, and the tool's advice does not apply.
func InUserTerms(err error) error {
	failed, ok := errors.AsType[*driver.Error](err)
	if !ok || failed.Error() != err.Error() {
		return err
	}
	reworded := *failed
	reworded.Detail = WithUserNames(failed.Detail)
	if argument := needsKnownValue(failed.Detail); argument != "" {
		reworded.Op = ""
		reworded.Detail = argument + " needs a value that is known only after apply"
	}
	return &reworded
}

// needsKnownValue describes an argument for which the tool has rejected an unknown value. It returns "" if the output has any other error.
func needsKnownValue(output string) (argument string) {
	for _, diagnostic := range strings.Split(output, "Error: ")[1:] {
		match := rejectedArgument.FindStringSubmatch(diagnostic)
		switch {
		case match == nil || !untilApply.MatchString(diagnostic):
			return ""
		case strings.HasPrefix(match[2], "gitopsctr_providers.tf"):
			argument = "a provider"
		default:
			argument = "the " + match[1] + " in " + match[2]
		}
	}
	return argument
}
