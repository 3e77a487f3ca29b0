package runner

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Verify asks the driver whether the live infrastructure matches the Unit.
func (w *Session) Verify(ctx context.Context, t Task) report.UnitResult {
	var drift driver.Drift
	result := w.reportCall(ctx, t, report.Verify, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ account, err error) {
		verifier, ok := d.(driver.Verifier)
		if !ok {
			return account{}, fmt.Errorf("verify: %w", driver.ErrUnsupported)
		}
		drift, err = verifier.Verify(ctx, u)
		return account{changes: drift.Changes, text: drift.Text, warnings: drift.Warnings}, err
	})
	changed, text := otherOutputs(t.Receipt, drift.Outputs)
	switch {
	case result.Outcome != "":
	case len(changed) > 0 && !drift.Drifted:
		result.Outcome, result.Changes, result.PlanText = report.Drifted, driver.Changes{Outputs: len(changed), OutputNames: changed}, text
		for line := range strings.Lines(text) {
			w.executor.Emit(report.DiffLine{Text: strings.TrimRight(line, "\n")})
		}
		result.Reason = "its recorded outputs are outdated: " + wording.List(changed) + "; reapply records them"
	case drift.Drifted:
		result.Outcome, result.Reason = report.Drifted, "live infrastructure differs: "+result.Changes.String()
	default: // what a plan would merely read again is nothing to show
		result.Outcome, result.Changes, result.PlanText = report.Verified, driver.Changes{}, ""
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result
}
