package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxCheckOutput limits the output of a plan check in reports, in bytes. The log has all of it.
const maxCheckOutput = 64 << 10

// checkPlan runs all plan checks and returns their redacted output. Two versions of one check often have the same findings, so a result
// is left out if another includes it.
func (w *Session) checkPlan(ctx context.Context, u driver.Unit, p driver.Proposal) (string, error) {
	var results []checkResult
	for _, check := range w.policy.Checks {
		results = withResult(results, w.runCheck(ctx, check, u, p))
	}
	var output strings.Builder
	var failures []error
	for _, r := range results {
		output.WriteString(r.output)
		failures = append(failures, r.err)
	}
	return output.String(), errors.Join(failures...)
}

// A checkResult is the output and the error of a plan check that ran in a directory.
type checkResult struct {
	output, dir string
	err         error
}

// withResult adds a result to a list in which no result includes another.
func withResult(results []checkResult, next checkResult) []checkResult {
	if slices.ContainsFunc(results, func(r checkResult) bool { return r.includes(next) }) {
		return results
	}
	return append(slices.DeleteFunc(results, next.includes), next)
}

// includes reports whether r has all findings of another result, and fails if that one does.
func (r checkResult) includes(other checkResult) bool {
	switch {
	case other.err == nil:
	case r.err == nil:
		return false
	case other.output == "": // the error is its only finding
		return r.err.Error() == other.err.Error()
	}
	own := r.findings()
	return !slices.ContainsFunc(other.findings(), func(line string) bool { return !slices.Contains(own, line) })
}

// findings returns the lines of the output without the check's directory, which differs between its versions.
func (r checkResult) findings() []string {
	return slices.Collect(strings.Lines(strings.ReplaceAll(r.output, r.dir, "")))
}

// blockedBy turns the error of a check, which may be nil, into that of a blocked Unit.
func blockedBy(check error) error {
	if check == nil {
		return nil
	}
	return fmt.Errorf("%w by %w", planreview.ErrBlocked, check)
}

// runCheck runs one plan check on the plan's JSON. It runs in the worktree or in a checkout of the
// check's revision. It never uses the Unit's own checkout, which is pinned to an older commit with older policies.
func (w *Session) runCheck(ctx context.Context, check environment.PlanCheck, u driver.Unit, p driver.Proposal) checkResult {
	e := w.executor
	dir := w.executor.Root
	if check.Revision != "" {
		private, err := w.checkouts.Whole(ctx, check.Revision) // checkout.exclude must not hide a policy
		if err != nil {
			return checkResult{err: fmt.Errorf("plan-check: %w", err)}
		}
		defer private.Release()
		dir = private.Dir()
	}
	file, err := createPlanFile(u.TempDir)
	if err != nil {
		return checkResult{err: fmt.Errorf("plan-check: %w", err)}
	}
	defer func() { _ = file.Close() }() // it is removed with TempDir
	if err := p.JSON(ctx, file); err != nil {
		return checkResult{err: fmt.Errorf("plan-check, which cannot run: %w", err)}
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return checkResult{err: fmt.Errorf("plan-check, which cannot run: %w", err)}
	}
	output := driver.Head{Most: maxCheckOutput}
	_, _ = fmt.Fprintln(u.Log, driver.StepLine("plan-check"))
	err = driver.Command{
		Name: "plan-check", Path: "sh", Args: []string{"-e", "-c", check.Command}, Install: "plan-check needs a POSIX shell in PATH",
		Dir: dir, Stdin: file, Log: io.MultiWriter(u.Log, &output), Mask: e.Masker, ReadOnly: true, Script: true,
		// Not the Unit's spec.env: a document must not configure the check that judges it.
		Env: append(slices.Clone(e.Env), "GITOPSCTR_PLAN_JSON="+file.Name(), "GITOPSCTR_UNIT="+u.QualifiedName,
			"GITOPSCTR_UNIT_KIND="+u.Kind, "GITOPSCTR_ENVIRONMENT="+u.Environment),
	}.Run(ctx)
	text := output.Text()
	if output.DroppedWrites > 0 {
		text += "(the rest is in the log)\n"
	}
	return checkResult{output: text, dir: dir, err: err}
}

// createPlanFile creates the file for a check's copy of the plan. All checks get the same name, because their findings often quote it.
// Each gets a new file, because the one before may have changed its copy.
func createPlanFile(dir string) (*os.File, error) {
	name := filepath.Join(dir, "checked-plan.json")
	if err := os.RemoveAll(name); err != nil {
		return nil, err
	}
	return os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
}
