package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxCheckOutput limits the output of a plan check in reports, in bytes. The log has all of it.
const maxCheckOutput = 64 << 10

// checkPlan runs all plan checks and returns their redacted output. Two versions of one check that agree are reported once.
func (w *Session) checkPlan(ctx context.Context, u driver.Unit, p driver.Proposal) (string, error) {
	var outputs []string
	var failures []error
	for _, check := range w.policy.Checks {
		output, err := w.runCheck(ctx, check, u, p)
		outputs = append(outputs, output)
		if err != nil {
			failures = append(failures, err)
		}
	}
	failures = slices.CompactFunc(failures, func(a, b error) bool { return a.Error() == b.Error() })
	return strings.Join(slices.Compact(outputs), ""), errors.Join(failures...)
}

// blockedBy turns the error of a check, which may be nil, into that of a blocked Unit.
func blockedBy(check error) error {
	if check == nil {
		return nil
	}
	return fmt.Errorf("%w by %w", review.ErrBlocked, check)
}

// runCheck runs one plan check on the plan's JSON and returns its output. It runs in the worktree or in a checkout of the
// check's revision. It never uses the Unit's own checkout, which is pinned to an older commit with older policies.
func (w *Session) runCheck(ctx context.Context, check environment.PlanCheck, u driver.Unit, p driver.Proposal) (string, error) {
	e := w.executor
	dir := w.executor.Root
	if check.Revision != "" {
		private, err := w.checkouts.Whole(ctx, check.Revision) // checkout.exclude must not hide a policy
		if err != nil {
			return "", fmt.Errorf("plan-check: %w", err)
		}
		defer private.Release()
		dir = private.Dir()
	}
	file, err := os.CreateTemp(u.TempDir, "plan-*.json")
	if err != nil {
		return "", fmt.Errorf("plan-check: %w", err)
	}
	defer func() { _ = file.Close() }() // it is removed with TempDir
	if err := p.JSON(ctx, file); err != nil {
		return "", fmt.Errorf("plan-check, which cannot run: %w", err)
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return "", fmt.Errorf("plan-check, which cannot run: %w", err)
	}
	var output checkOutput
	_, _ = fmt.Fprintln(u.Log, driver.StepLine("plan-check"))
	err = driver.Command{
		Name: "plan-check", Path: "sh", Args: []string{"-e", "-c", check.Command}, Install: "plan-check needs a POSIX shell in PATH",
		Dir: dir, Stdin: file, Log: io.MultiWriter(u.Log, &output), Mask: e.Masker, ReadOnly: true, Script: true,
		// Not the Unit's spec.env: a document must not configure the check that judges it.
		Env: append(slices.Clone(e.Env), "GITOPSCTR_PLAN_JSON="+file.Name(), "GITOPSCTR_UNIT="+u.QualifiedName,
			"GITOPSCTR_UNIT_KIND="+u.Kind, "GITOPSCTR_ENVIRONMENT="+u.Environment),
	}.Run(ctx)
	return output.text.String(), err
}

// checkOutput keeps the first lines written to it.
type checkOutput struct {
	text      strings.Builder
	truncated bool
}

func (o *checkOutput) Write(line []byte) (int, error) {
	switch {
	case o.truncated:
	case o.text.Len()+len(line) > maxCheckOutput:
		o.truncated = true
		o.text.WriteString("(the rest is in the log)\n")
	default:
		o.text.Write(line)
	}
	return len(line), nil
}
