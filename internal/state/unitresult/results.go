// Package unitresult turns the stored state of Units into results for a report. Every operation starts its report from these, and adds
// what its own run has done.
package unitresult

import (
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Of returns the current state of the named Units as results for a report, sorted by name.
func Of(state *observed.State, names []string) ([]report.UnitResult, error) {
	statuses, err := state.Statuses(names)
	if err != nil {
		return nil, err
	}
	out := make([]report.UnitResult, 0, len(statuses))
	for _, status := range statuses {
		r := report.UnitResult{Unit: status.Unit, State: report.State(status.Condition), Reason: status.Reason, Outcome: outcomeOf(status)}
		if status.Condition == observed.Invalid {
			r.Failure = report.Failure{Err: ExplainInvalid(state, status), Remedies: []remedy.Remedy{regeneration(state, status.Unit)}}
		}
		if u := state.Unit(status.Unit); u != nil {
			r.Kind = u.Kind
			r.Producers = u.Producers()
			r.Template = TemplateOf(state, u)
			r.SourceDir = u.Spec.Path("source", "path").Str()
		}
		receipt, err := state.Receipt(status.Unit)
		if err != nil {
			return nil, err
		}
		if receipt != nil {
			r.Receipt = receipt.Path
			r.ReceiptRevision = state.Observed.Revision
			r.LastSuccess, _ = time.Parse(time.RFC3339, receipt.LastSuccess().Time) // an invalid time is unknown
		}
		attempt, err := state.Attempt(status.Unit)
		if err != nil {
			return nil, err
		}
		r.LastFailure = report.FailedAttemptOf(attempt)
		out = append(out, r)
	}
	slices.SortFunc(out, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	return out, nil
}

// outcomeOf returns the outcome of a Unit that the run has not touched.
func outcomeOf(status observed.Status) report.Outcome {
	switch status.Condition {
	case observed.Wait:
		return report.Waiting
	case observed.Invalid:
		return report.Failed
	}
	return report.Unchanged
}

// TemplateOf returns the StackTemplate of a Unit as "name@digest", with the digest abbreviated. It returns "" if the Unit
// belongs to no Stack, or if the Stack cannot be read.
func TemplateOf(state *observed.State, u *observed.Unit) string {
	owner := u.Metadata.Owner
	roots, err := state.Roots.All()
	if owner == nil || err != nil || roots.Get(owner.Kind, owner.Name) == nil {
		return ""
	}
	stack := roots.Get(owner.Kind, owner.Name)
	digest := strings.TrimPrefix(stack.TemplateDigest(), "sha256:")
	return stack.TemplateName() + "@" + digest[:min(12, len(digest))]
}
