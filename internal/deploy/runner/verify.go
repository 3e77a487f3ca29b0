package runner

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// verify asks the driver whether the live infrastructure matches the Unit.
func (w *Session) verify(ctx context.Context, t Task) report.UnitResult {
	var drift driver.Drift
	result := w.reportCall(ctx, t, report.Verified, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ callReport, err error) {
		verifier, ok := d.(driver.Verifier)
		if !ok {
			return callReport{}, fmt.Errorf("verify: %w", driver.ErrUnsupported)
		}
		drift, err = verifier.Verify(ctx, u)
		return callReport{changes: drift.Changes, text: drift.Text, warnings: drift.Warnings}, err
	})
	result.Delivery.Observed = t.Unit.DeliveredExternally()
	changed, text := changedOutputs(t.receipt, drift.Outputs)
	switch {
	case !result.Is(report.Verified): // the call failed
		return result
	case len(changed) > 0 && !drift.Drifted:
		result.Changes = driver.Changes{Outputs: len(changed), OutputNames: changed}
		result.PlanText = text
		for line := range strings.Lines(text) {
			w.executor.Emit(report.Notef(report.LabelOutput, "%s", strings.TrimRight(line, "\n")).AsRoutine())
		}
		return result.WithOutcome(report.Drifted, reason.OutputsOutdated.Naming(changed...))
	case drift.Drifted:
		if warning := planreview.CallerWarning(drift.CallerValues); warning != nil {
			result.AddWarning(warning)
		}
		return result.WithOutcome(report.Drifted, reason.Drifted.With(result.Changes.String()))
	case drift.Unchecked != "":
		return result.WithOutcome(report.Waiting, reason.Unverified.With(drift.Unchecked))
	}
	result.Changes, result.PlanText = driver.Changes{}, "" // the plan may still list reads, which are not drift
	return result
}

// changedOutputs returns the recorded outputs whose live values differ, and a description of the differences.
func changedOutputs(receipt *observed.Receipt, now *document.Node) (names []string, text string) {
	if receipt == nil || now == nil {
		return nil, ""
	}
	recorded := receipt.Result.Get("outputs")
	var b strings.Builder
	b.WriteString("Outputs, as recorded and as they are:\n")
	for _, f := range now.Fields() {
		if was := recorded.Get(f.Key); !document.Equal(was, f.Value) {
			names = append(names, f.Key)
			fmt.Fprintf(&b, "  ~ %s = %s -> %s\n", f.Key, document.CanonicalJSON(was), document.CanonicalJSON(f.Value))
		}
	}
	return names, b.String()
}
