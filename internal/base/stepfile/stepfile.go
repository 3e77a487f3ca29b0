// Package stepfile writes the files that a workflow's step leaves for later steps and for people: outputs and the job summary.
//
// Its central idea: what is written comes from documents and tools, and must not be able to set another output than the one
// that it is written for. It does not use the Actions toolkit, whose outputs end by a line that is always the same, and which
// follows links; some runners keep these files in the workspace.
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

// A Step is what the runner says about the step by its environment variables. Outside of a workflow nothing is written.
type Step struct{ Getenv func(string) string }

// Outputs appends to the step's output file (chapters B 1, D 3.3 and F 8.4), if there is one. A value that is not one line of
// text is refused, and nothing is written then.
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

func oneLine(value string) bool {
	return utf8.ValidString(value) && !strings.ContainsFunc(value, func(r rune) bool {
		return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp)
	})
}
