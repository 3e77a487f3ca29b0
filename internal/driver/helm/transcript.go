package helm

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// A transcript reports progress and collects warnings. It is safe for concurrent use.
type transcript struct {
	output  io.Writer
	secrets *redactor

	mu       sync.Mutex
	warnings []string
}

func (t *transcript) log(format string, args ...any) {
	_, _ = fmt.Fprintf(t.output, format+"\n", args...) // a full transcript must not stop the release
}

// warn adds a warning to the result and to the transcript. It redacts the arguments that are errors.
func (t *transcript) warn(format string, args ...any) {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = t.secrets.redactError(err.Error())
		}
	}
	text := fmt.Sprintf(format, args...)
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.warnings, text) {
		t.log(driver.WarningPrefix+"%s", text)
		t.warnings = append(t.warnings, text)
	}
}

// plan prints changes and returns them as a plan.
func (t *transcript) plan(changes []diff.Change) driver.Plan {
	plan := diff.Plan(changes)
	if plan.Text != "" {
		t.log("%s", strings.TrimSuffix(plan.Text, "\n"))
	}
	plan.Warnings = t.warnings
	return plan
}
