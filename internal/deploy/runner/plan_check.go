package runner

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxCheckOutput limits the output of a plan check in reports, in bytes. The log has all of it.
const maxCheckOutput = 64 << 10

// checkPlan runs the plan check and returns its redacted output. The command runs in the job's checkout, because the Unit's
// own is pinned to an older commit with older policies.
func (e *Executor) checkPlan(ctx context.Context, u driver.Unit, p driver.Proposal) (string, error) {
	if e.Review.Check == "" {
		return "", nil
	}
	file, err := os.CreateTemp(u.TempDir, "plan-*.json")
	if err != nil {
		return "", fmt.Errorf("plan-check: %w", err)
	}
	defer func() { _ = file.Close() }() // it is removed with TempDir
	if err = p.JSON(ctx, file); err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		return "", fmt.Errorf("%w: plan-check cannot run: %w", review.ErrBlocked, err)
	}
	var output checkOutput
	_, _ = fmt.Fprintln(u.Log, "RUN     plan-check")
	err = driver.Command{
		Name: "plan-check", Path: "sh", Args: []string{"-e", "-c", e.Review.Check}, Install: "plan-check needs a POSIX shell in PATH",
		Dir: e.Root, Stdin: file, Log: io.MultiWriter(u.Log, &output), Mask: e.Masker, ReadOnly: true,
		// Not the Unit's spec.env: a document must not configure the check that judges it.
		Env: append(slices.Clone(e.Env), "GITOPSCTR_PLAN_JSON="+file.Name(), "GITOPSCTR_UNIT="+u.QualifiedName,
			"GITOPSCTR_UNIT_KIND="+u.Kind, "GITOPSCTR_ENVIRONMENT="+u.Environment),
	}.Run(ctx)
	if err != nil {
		err = fmt.Errorf("%w by %w", review.ErrBlocked, err)
	}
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
