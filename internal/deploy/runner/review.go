package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A driverCall asks a driver for one operation.
type driverCall func(context.Context, driver.Driver, driver.Unit) (callReport, error)

// Record returns the plans of this session for a later converge, or nil if plans are not recorded.
func (w *Session) Record() *changeset.Record { return w.reviewer.Record() }

// Policy returns the conditions that the session enforces.
func (w *Session) Policy() review.Policy { return w.policy }

// reviewed subjects a driver call to the review policy.
func (w *Session) reviewed(t Task, call driverCall) driverCall {
	policy := w.policy
	needsPlan := policy.Active() || t.Preserve || t.subject().Adopts()
	if t.action == report.Verify || !needsPlan {
		return call
	}
	return func(ctx context.Context, d driver.Driver, u driver.Unit) (outcome callReport, err error) {
		if policy.Mode != review.Off {
			u.Unknown = t.preview().Unknown
		}
		r := &unitReview{session: w, task: t, unit: u, preview: t.action == report.Plan}
		switch can := d.Capabilities(); {
		case can.ProposesChanges:
			u.Reviewer = r
		case can.ListsLosses && u.DeletionGeneration == 0:
			u.ReviewLosses = func(ctx context.Context, addresses []string, plan driver.Plan) error {
				return r.reviewWhole(ctx, can.RunsFiles, addresses, plan)
			}
		default:
			err = r.reviewWhole(ctx, can.RunsFiles, nil, driver.Plan{})
		}
		if err == nil {
			outcome, err = call(ctx, d, u)
		}
		switch {
		case errors.Is(err, review.ErrBlocked):
			outcome.changes, outcome.text = r.proposal.Changes, r.proposal.Text
		case err == nil && r.preview:
			if err = blockedBy(r.failedCheck); err == nil {
				w.reviewer.Add(t.subject(), r.proposal)
			}
		}
		outcome.warnings, outcome.checkOutput, outcome.approval = append(outcome.warnings, r.warnings...), r.checkOutput, r.approval
		outcome.teardownCode = r.teardownCode
		return outcome, err
	}
}

func (t Task) subject() review.Subject {
	return review.Subject{Unit: t.Unit, Receipt: t.receipt, DesiredRevision: t.revision(), SourceRevision: t.SourceRevision,
		Repair: t.repairs(), Preserve: t.Preserve, FormerNames: t.view.State.FormerNames(t.Unit.Name)}
}

// A unitReview is the driver.Reviewer of one call.
type unitReview struct {
	session *Session
	task    Task
	unit    driver.Unit
	preview bool

	proposal              driver.Proposal
	failedCheck           error
	checkOutput, approval string
	// teardownCode is set by the preview of a teardown that the policy can block.
	teardownCode string
	warnings     []string
}

// Review implements driver.Reviewer.
func (r *unitReview) Review(ctx context.Context, p driver.Proposal) error {
	e, policy, subject := r.session.executor, r.session.policy, r.task.subject()
	r.proposal = p
	r.checkOutput, r.failedCheck = r.session.checkPlan(ctx, r.unit, p)
	// Without a policy, the exemption lasts as long as the hold. A rollback neither repairs drift nor deletes Units.
	subject.Rollback = (r.task.restores() || r.task.preview().RolledBack && !policy.Declared) &&
		!subject.Preserve && r.unit.DeletionGeneration == 0
	switch {
	case r.preview: // the driver finishes its plan, which is shown beside a failed check
		if p.Incomparable != "" && policy.Mode != review.Off {
			r.warnings = append(r.warnings, "This plan will not count as reviewed: "+p.Incomparable)
		}
		if policy.ForbidDestroy && slices.ContainsFunc(p.Resources, func(c changeset.Resource) bool { return c.Action.Destructive() }) {
			r.warnings = append(r.warnings, "This plan destroys or replaces resources, so its deployment will need an approval.")
		}
		if subject.Adopts() && len(p.Resources) > 0 {
			r.warnings = append(r.warnings, review.AdoptionWarning)
		}
		return r.previewApproval(subject, p)
	case r.failedCheck == nil || policy.Declared:
		subject.FailedCheck = r.failedCheck
	case subject.Rollback:
		r.warnings = append(r.warnings, "Only a rollback may apply this plan. Any other run would be "+blockedBy(r.failedCheck).Error())
	default:
		return blockedBy(r.failedCheck)
	}
	if subject.Rollback && !subject.Adopts() {
		r.log("a rollback needs no review")
	}
	verdict, err := r.session.reviewer.Admit(ctx, subject, p)
	if verdict.Warning != "" {
		r.warnings = append(r.warnings, verdict.Warning)
	}
	if len(verdict.Sources) > 0 {
		r.log("the plan matches " + strings.Join(verdict.Sources, ", "))
	}
	if r.approval = verdict.Approval; r.approval != "" {
		r.log(r.approval + " approved by " + e.approver())
	}
	return err
}

// previewApproval finds the code that will approve a teardown.
func (r *unitReview) previewApproval(subject review.Subject, p driver.Proposal) (err error) {
	if r.unit.DeletionGeneration == 0 {
		return nil
	}
	if r.session.policy.Declared { // otherwise a failed check cannot be approved
		subject.FailedCheck = r.failedCheck
	}
	r.teardownCode, err = r.session.reviewer.TeardownCode(subject, p)
	return err
}

func (r *unitReview) log(text string) { _, _ = fmt.Fprintln(r.unit.Log, "REVIEW  "+text) }

func (e *Executor) approver() string {
	if e.Controller.By == "" {
		return "an unknown user"
	}
	return e.Controller.By
}

// withApproval adds a manual approval, if there was one, to a mapping in a Receipt or in teardown evidence.
func (e *Executor) withApproval(n *document.Node, code string) *document.Node {
	if code == "" {
		return n
	}
	if n == nil {
		n = document.NewMap()
	}
	return n.With("approval", document.NewMap(
		document.NewField("code", document.NewString(code)), document.NewField("by", document.NewString(e.approver()))))
}
