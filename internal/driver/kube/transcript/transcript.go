// Package transcript writes the log of one operation of the Helm or Kubernetes driver, and collects its warnings for the result.
package transcript

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// A Transcript reports progress and collects warnings. It is safe for concurrent use.
type Transcript struct {
	Output io.Writer
	// RedactError, if set, removes secrets from the errors that a warning quotes.
	RedactError func(text string) string

	mu       sync.Mutex
	warnings []string
}

// Log prints a line.
func (t *Transcript) Log(format string, args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.print(fmt.Sprintf(format, args...))
}

func (t *Transcript) print(line string) {
	_, _ = fmt.Fprintln(t.Output, line) // a full transcript must not stop the deployment
}

// Warn adds a warning to the result and to the transcript, once. It redacts the arguments that are errors.
func (t *Transcript) Warn(format string, args ...any) {
	for i, arg := range args {
		if failure, ok := arg.(*driver.Error); ok {
			args[i] = withRemediesAsText(*failure)
		}
		if err, ok := args[i].(error); ok && t.RedactError != nil {
			args[i] = t.RedactError(err.Error())
		}
	}
	t.WarnAll(fmt.Sprintf(format, args...))
}

// A Warning holds the arguments of Transcript.Warn, for a function that returns its warnings. It is formatted when it is printed, so that
// the errors in it can still be redacted.
type Warning struct {
	format string
	args   []any
}

// Warningf returns a Warning.
func Warningf(format string, args ...any) Warning { return Warning{format, args} }

// String returns the text of the warning, without redaction.
func (w Warning) String() string { return fmt.Sprintf(w.format, w.args...) }

// WarnEach calls Warn for each warning.
func (t *Transcript) WarnEach(warnings ...Warning) {
	for _, w := range warnings {
		t.Warn(w.format, slices.Clone(w.args)...)
	}
}

// withRemediesAsText words the remedies of an error for both terminals and pages, because a warning is only text.
func withRemediesAsText(e driver.Error) error {
	for _, r := range e.Remedies {
		e.Fix += "; " + r.Purpose() + ": " + r.CommandOrForm()
	}
	e.Remedies = nil
	return &e
}

// WarnAll is Warn for finished texts.
func (t *Transcript) WarnAll(texts ...string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, text := range texts {
		if !slices.Contains(t.warnings, text) {
			t.print(driver.WarningPrefix + text)
			t.warnings = append(t.warnings, text)
		}
	}
}

// Warnings returns the warnings so far.
func (t *Transcript) Warnings() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.warnings
}

// Plan prints changes and returns them as a plan.
func (t *Transcript) Plan(changes []diff.Change) driver.Plan {
	plan := diff.Plan(changes)
	if plan.Text != "" {
		t.Log("%s", strings.TrimSuffix(plan.Text, "\n"))
	}
	plan.Warnings = t.Warnings()
	return plan
}
