// Package operation contains the parts that all operations share: outcomes, errors, run reports and confirmation.
package operation

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Outcome is the result of an operation: its report and the values for outputs.
type Outcome struct {
	Run         report.Run
	Publication publish.Publication
	// Reconciled reports whether anything was run or finalized. It is nil for operations without that output.
	Reconciled *bool
	// Provenance is the record of a rollback, as JSON.
	Provenance []byte
	// Rollback is set by the dry run and the plan of a rollback.
	Rollback *report.RollbackPreview
	// Effects is set by the dry run of a deletion, a hold, a lift, a reconcile or a recovery, and by the prediction of a converge.
	Effects *report.Effects
	// EffectIDs identify the Effects, or the changes of a rollback. A prediction has them only on request.
	EffectIDs []EffectID
	// Draft is set by the dry run of a deletion or a rollback, unless its change would only be proposed.
	Draft *Draft
	// Promotion holds the outputs of promote. After a dry run or plan it has at most a summary.
	Promotion *Promotion
	// Idle is set by the plan of a promotion that has nothing to deploy, and nothing to record that a later run needs.
	Idle bool
	// PlanID is set by the plan of a promotion, on request.
	PlanID dispatch.PlanID
	// Tested is set by the plan of a hotfix whose commit the source has run. It promotes that commit as a release.
	Tested *remedy.Remedy
	// LeftOut are the services that the plan of a promotion leaves out.
	LeftOut selection.Exclusions
	// Deployment is set by a promotion or rollback that was neither declined nor a preview.
	Deployment *Deployment
	// Revision is the resolved desired revision of prepare.
	Revision string
	// Record is set by a plan that is recorded for review.
	Record *changeset.Record
	// RecordRequired reports that the planned changes cannot be deployed without that record.
	RecordRequired bool
	// Declined is the reason why a converge would not apply the planned documents, such as a hold; nil if it would.
	Declined error
	// OnHold reports that a hold has declined a predicted converge.
	OnHold bool
	// Gated reports that a converge ran behind a change gate.
	Gated bool
	// Drift is the drift that remains after a repair, as a verify run; nil without a repair.
	Drift *report.Run
	// Repaired are the drifted Units that were reapplied.
	Repaired []string
	// Readers are the Units that are to follow a reconcile with DeploysReaders. They are nil if no value of theirs has changed.
	Readers []string
}

// A Draft is what a converge would find after a change that was not published.
type Draft struct {
	View *environment.View
	// Deployment is that of a rollback, and otherwise nil.
	Deployment *Deployment
}

// A Deployment describes the converge that deploys a promotion or a rollback.
type Deployment struct {
	Request builder.Request
	// Units are those that it affects, or nil for all.
	Units []string
	// ResumeScope has the Units that it releases or restores.
	ResumeScope workset.ResumeScope
	// Promoted is the desired commit after a promotion.
	Promoted string
	// Restored are the Units that a rollback covers.
	Restored []string
	// Confirmed are the actions that the user has confirmed together with the publication.
	Confirmed []report.PlannedAction
	// Shown has the plans of that question, and is nil if it had none.
	Shown *planreview.Shown
}

// Published returns the step outputs that describe the publication.
func (o Outcome) Published() []stepfile.Output {
	var out []stepfile.Output
	add := func(name, value string) { out = append(out, stepfile.Output{Name: name, Value: value}) }
	if p := o.Publication; p.Revision != "" {
		add("change_revision", p.Revision)
		add("target_ref", p.TargetRef)
		add("candidate_ref", p.CandidateRef)
		add("change_status", p.Status)
		add("change_url", p.URL)
	}
	if p := o.Promotion; p != nil {
		add("candidate_revision", p.CandidateRevision)
		add("source_desired_revision", p.SourceDesiredRevision)
	}
	return out
}

// A UsageError reports invalid arguments. The exit code is 2.
type UsageError struct {
	Message string
	// explanation is the source of the Message, or nil.
	explanation *report.Explanation
}

// Usage returns the UsageError with an Explanation.
func Usage(e *report.Explanation) *UsageError {
	return &UsageError{Message: e.String(), explanation: e}
}

func (e *UsageError) Error() string { return e.Message }

// Explain implements report.Explainer.
func (e *UsageError) Explain() *report.Explanation { return e.explanation }

// A Promotion holds the additional outputs of promote.
type Promotion struct {
	// CandidateRevision is "" without a change gate.
	CandidateRevision, SourceDesiredRevision string
	// Summary is Markdown for the job summary, or "" if there is none.
	Summary string
}

// A DriverError is the failure of one or more drivers; the run's results hold the details.
type DriverError struct {
	Units []string
	// Cause is the first failure in one line, or "".
	Cause string
}

func (e *DriverError) Error() string {
	if len(e.Units) > 1 {
		text := fmt.Sprintf("%d Units failed: %s", len(e.Units), wording.List(e.Units))
		if e.Cause != "" {
			text += "; " + e.Units[0] + ": " + e.Cause
		}
		return text
	}
	text := fmt.Sprintf("Unit %s failed", e.Units[0])
	if e.Cause != "" {
		text += ": " + e.Cause
	}
	return text
}

// DriversFailed returns a *DriverError that names the failed Units among the results, or nil if none failed.
func DriversFailed(results []report.UnitResult) error {
	var e *DriverError
	for _, r := range results {
		switch {
		case !r.Is(report.Failed):
		case e == nil:
			e = &DriverError{Units: []string{r.Unit}, Cause: report.Cause(r.FailureText())}
		default:
			e.Units = append(e.Units, r.Unit)
		}
	}
	if e == nil {
		return nil
	}
	return e
}
