// Package stepfile writes a workflow step's outputs and job summary. It avoids the Actions toolkit, which follows links and
// uses a fixed delimiter that would let an untrusted value set other outputs.
package stepfile

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
)

// An Output is one line of the output file.
type Output struct{ Name, Value string }

// A Step is the running workflow step. It finds its files through the runner's environment variables. Outside a workflow it
// writes nothing.
type Step struct{ Getenv func(string) string }

// Outputs appends to the step's output file. It writes nothing unless every value is a single line of text.
func (s Step) Outputs(outputs []Output) error {
	var text strings.Builder
	for _, o := range outputs {
		if !oneLine(o.Value) {
			return fmt.Errorf("output %s cannot be written: its value %q is not one line of text", o.Name, o.Value)
		}
		text.WriteString(o.Name + "=" + o.Value + "\n")
	}
	return s.add("GITHUB_OUTPUT", text.String())
}

// Summary appends Markdown to the job summary, if there is one.
func (s Step) Summary(text string) error { return s.add("GITHUB_STEP_SUMMARY", text) }

// add appends to the file that a variable names.
func (s Step) add(variable, text string) error {
	path := s.Getenv(variable)
	if path == "" || text == "" {
		return nil
	}
	if err := outfile.Append(path, []byte(text), 0o644, s.Getenv("GITHUB_WORKSPACE")); err != nil {
		return fmt.Errorf("write the file of this step that %s names: %w", variable, err)
	}
	return nil
}

// oneLine reports whether a value is valid UTF-8 without control characters or line separators.
func oneLine(value string) bool {
	return utf8.ValidString(value) && !strings.ContainsFunc(value, func(r rune) bool {
		return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp)
	})
}
