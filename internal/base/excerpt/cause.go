package excerpt

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	color = regexp.MustCompile(`\x1b\[[0-9;]*m`)
	// margin matches the text that Terraform, BuildKit and loggers put before a message: a border, the number of a step, and a time.
	margin = regexp.MustCompile(`^[\s│╷╵]*(#\d+ (\d+\.\d+ )?)?(\[?([\d/-]{10}[T ])?\d\d:\d\d:\d\d\S* )?\s*`)
	// errorLine matches only at the start of a message, because commands and the names of passed tests mention errors too.
	errorLine = regexp.MustCompile(`^(` + strings.Join([]string{
		`(\S+: ){0,2}(?i:(fatal )?error|fatal|panic)( TS\d+|\[\w+\]| during build)?:`, // most tools, perhaps after a program or a position
		`\[?(ERROR|FATAL)\]? +\S`,                    // loggers
		`(E +)?[\w.]*(Error|Exception)( \[\w+\])?: `, // Python, JavaScript and Java
		`npm (error|ERR!) +\S`,
		`(--- FAIL:|FAIL:|not ok \d+|✖|E:) `, // test runners and apt
		`\S+\.go:\d+:\d+: `,
		`(\S+: ){1,3}undefined reference`,
		`nil pointer evaluating|- at '[^']*': `, // Helm
	}, "|") + `)`)
	// notCause matches the error lines that precede the specific one, or that do not stop the tool.
	notCause = regexp.MustCompile(`^Error: (Terraform|OpenTofu) encountered problems|^npm \S+ (code|errno|syscall|path) |cache importer|# TODO`)
)

// FirstError returns the first line of an output that reports an error, or "". A line that ends with a colon is joined with the next.
func FirstError(output string) string {
	heading := ""
	for text := range strings.Lines(output) {
		if heading != "" && hasWords(text) {
			return heading + " " + messageOf(text)
		}
		if message := errorIn(text); strings.HasSuffix(message, ":") {
			heading = message
		} else if message != "" {
			return message
		}
	}
	return heading
}

// Cause returns the line that best explains a failure: the FirstError, or else the last line with words. It may return "".
func Cause(output string) string {
	if message := FirstError(output); message != "" {
		return message
	}
	for _, text := range slices.Backward(strings.Split(output, "\n")) {
		if hasWords(text) {
			return messageOf(text)
		}
	}
	return ""
}

// errorIn returns the message of a line that reports an error, or "".
func errorIn(text string) string {
	if message := messageOf(text); errorLine.MatchString(message) && !notCause.MatchString(message) {
		return message
	}
	return ""
}

// continuesAnyway follows the errors in Terraform's CLI configuration, after which it still runs the command.
const continuesAnyway = "As a result of the above problems, "

// startsDiagnostic reports whether a line is the title of an error of Terraform. An indented one is part of a value.
func startsDiagnostic(text string) bool {
	return strings.HasPrefix(strings.TrimPrefix(withoutColor(text), "│ "), "Error: ")
}

func messageOf(text string) string {
	text = withoutColor(text)
	return strings.TrimSpace(text[margin.FindStringIndex(text)[1]:])
}

func withoutColor(text string) string { return color.ReplaceAllString(text, "") }

func hasWords(text string) bool {
	return strings.ContainsFunc(messageOf(text), unicode.IsLetter) && Omitted(strings.TrimSpace(text)) == 0
}
