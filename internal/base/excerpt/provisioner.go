package excerpt

import (
	"regexp"
	"strings"
)

// A provisionerFilter removes the commands of Terraform's local-exec provisioners from a tool's output, and the output that Terraform has
// suppressed. The error of a failed provisioner repeats both, with secrets that were unknown in the plan and so cannot be redacted:
//
//	Error running command 'PASSWORD=… sh schema.sh': exit status 2. Output: …
//
// Both can span lines, and Terraform wraps the sentence at any space. The zero value is ready to use.
type provisionerFilter struct {
	place place
	// suppressed holds the addresses of the resources whose output was suppressed. address is that of the current error, or "".
	suppressed map[string]bool
	address    string
	// command is the end of the command so far, in one line.
	command string
	// title holds the removed lines from the last one that looked like the title of a diagnostic.
	title []string
}

// A place is a part of a provisioner's error.
type place int

const (
	outside place = iota
	inHeading
	inCommand
	inSuppressedOutput
)

var (
	terragruntPrefix = regexp.MustCompile(`^(STDOUT|STDERR|ERROR) +(\[[^\]]*\] )?[\w.-]+:( |$)`)
	commandStart     = regexp.MustCompile(`^Error running command( '|$)`)
	// commandEnd captures the error of Go's package exec, and the start of the output.
	commandEnd = regexp.MustCompile(`': (exit status \w+|(?:signal:|exec:|fork/exec|chdir|stat|context) [^']*?)\. Output:(.*)`)
	// location follows the title of a diagnostic, and tells it from a line of a script that starts with "Error:".
	location = regexp.MustCompile(`^(with \S+\.\S.*,|on .+ line \d+(, in .+)?:)$`)
	// stateError matches the titles of the errors that can follow an apply without a location.
	stateError = regexp.MustCompile(`^Error: (Failed to save state|Failed to persist state to backend|Error releasing the state lock)$`)
)

// next takes the next line, without its line feed, and returns the lines to quote in its place.
func (f *provisionerFilter) next(text string) []string {
	if f.place == outside && !strings.Contains(text, "local-exec") {
		return []string{text}
	}
	message := messageOf(terragruntPrefix.ReplaceAllString(messageOf(text), ""))
	address, progress, _ := strings.Cut(message, " (local-exec): ")
	switch {
	case strings.HasSuffix(message, "Error: local-exec provisioner error") && progress == "":
		*f = provisionerFilter{place: inHeading, suppressed: f.suppressed}
	case f.place == inCommand, f.place == inHeading && commandStart.MatchString(message):
		return f.skipCommand(text, message)
	case f.place == inHeading && strings.HasPrefix(message, "Error running command"): // the text is an excerpt already
		f.place = outside
	case f.place == inSuppressedOutput:
		return f.skip(text, message)
	case f.place == inHeading && strings.HasPrefix(message, "with "):
		f.address = strings.TrimSuffix(strings.TrimPrefix(message, "with "), ",")
	case strings.HasPrefix(progress, "Executing: ["):
		return nil
	case strings.HasPrefix(progress, "(output suppressed"):
		if f.suppressed == nil {
			f.suppressed = map[string]bool{}
		}
		f.suppressed[address] = true
	}
	return []string{text}
}

// skipCommand removes a line of the command. At its end, it returns Terraform's sentence without the command.
func (f *provisionerFilter) skipCommand(text, message string) []string {
	const longestCause = 4 << 10
	f.place = inCommand
	f.command = f.command[max(0, len(f.command)-longestCause):] + " " + message
	match := commandEnd.FindStringSubmatch(f.command)
	if match == nil {
		return f.skip(text, message)
	}
	failure := "Error running command: " + match[1] + ". "
	f.title = nil
	if f.suppressed[f.address] || (f.address == "" && len(f.suppressed) > 0) {
		f.place = inSuppressedOutput
		return []string{failure + "Its output may be sensitive, and is only in the log."}
	}
	f.place = outside
	return []string{failure + "Output:" + match[2]}
}

// skip removes a line, unless it shows that the next diagnostic has begun. It then returns the lines of that diagnostic so far.
func (f *provisionerFilter) skip(text, message string) []string {
	switch {
	case stateError.MatchString(message):
		f.place = outside
		return []string{text}
	case strings.HasPrefix(message, "Error: "), strings.HasPrefix(message, "Warning: "):
		f.title = []string{text}
	case f.title == nil:
	case location.MatchString(message):
		f.place = outside
		return append(f.title, text)
	case len(f.title) < end.lines:
		f.title = append(f.title, text)
	}
	return nil
}

// WithoutProvisionerCommands applies a provisionerFilter to a whole output.
func WithoutProvisionerCommands(output string) string {
	var f provisionerFilter
	var kept strings.Builder
	for text := range strings.Lines(output) {
		for _, quoted := range f.next(strings.TrimSuffix(text, "\n")) {
			kept.WriteString(quoted + "\n")
		}
	}
	return kept.String()
}
