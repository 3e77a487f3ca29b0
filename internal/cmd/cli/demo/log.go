package demo

import (
	"regexp"
	"strings"
)

// A Log is the output of the Action. It has workflow commands, which the runner of a surrounding job would execute, so it is never
// printed as it is.
type Log string

var (
	workflowCommand = regexp.MustCompile(`(?m)^::.*\n`)
	lineAnnotation  = regexp.MustCompile(`(?m)^::(?:notice|warning|error) [^:]*?file=([^,:]+),line=(\d+)[^:]*::(.*)$`)
	commandEscapes  = strings.NewReplacer("%0A", "\n", "%25", "%")
)

// Text returns the log without its workflow commands.
func (l Log) Text() string { return workflowCommand.ReplaceAllString(string(l), "") }

// An annotation is a message that the forge shows at a line of a file.
type annotation struct{ file, line, message string }

// annotations returns the annotations that the log places on lines.
func (l Log) annotations() []annotation {
	var found []annotation
	for _, m := range lineAnnotation.FindAllStringSubmatch(string(l), -1) {
		found = append(found, annotation{file: m[1], line: m[2], message: commandEscapes.Replace(m[3])})
	}
	return found
}
