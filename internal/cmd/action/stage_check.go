package action

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// limits are the result of package stage for the converge of one environment. The zero value limits nothing.
type limits struct {
	stage.Verdict
	// approval is set for a converge with approval codes.
	approval *stage.Approval
}

// findLimits checks the run's converge of an environment against the source branch and the environments of earlier stages. Other
// operations, such as a rollback, and a step that chooses its commit have no limits.
func (s *step) findLimits(ctx context.Context, ops Operations, name string, earlier []string) (l limits, err error) {
	form := s.event.Form
	branch, onBranch := strings.CutPrefix(s.event.Ref, "refs/heads/")
	choosesCommit := s.gh.GetInput("source-revision") != "" || s.gh.GetInput("allow-older-source") == "true"
	if !onBranch || choosesCommit || !form.deploysCommit() {
		return l, nil
	}
	_, err = s.query(ctx, ops, form.deployment(name)[0], func(req *Request) {
		job := stage.Job{Documents: *documentsOf(req.Call), Branch: branch, Earlier: earlier}
		codes := req.Review.Approvals
		req.Queued = QueuedRun{}
		req.Call = readCall(func(ctx context.Context, e *engine.Engine) (err error) {
			if len(codes) == 0 {
				l.Verdict, err = e.Stages.Check(ctx, job)
				return err
			}
			approval, err := e.Stages.Approve(ctx, job, codes)
			l = limits{approval.Verdict, &approval}
			return err
		})
	})
	return l, err
}

// A readCall asks the engine a question, and has no Result.
type readCall func(context.Context, *engine.Engine) error

func (c readCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return Result{}, c(ctx, e)
}

// documentsOf returns the part of a converge or a plan that selects its documents, and nil for other calls.
func documentsOf(call Call) *apply.Request {
	switch c := call.(type) {
	case *engineCall[converge.Request]:
		return &c.Request.ApplyRequest
	case *planCall:
		return &c.ApplyRequest
	}
	return nil
}

// restrict applies the limits to a converge or its plan.
func (l limits) restrict(req *Request) {
	req.FixedProducers = l.Producers
	documents := documentsOf(req.Call)
	if documents == nil {
		return
	}
	documents.LeaveOut = l.LeaveOut
	call, converges := req.Call.(*engineCall[converge.Request])
	if l.approval == nil || !converges {
		return
	}
	documents.SourceRevision = l.approval.Commit
	documents.Revision = l.approval.Commit
	if l.approval.Commit == "" {
		documents.Authored = false
		documents.Files = nil
	}
	if len(call.Request.Units) == 0 { // the form's field unit overrides the selection
		call.Request.Units = l.approval.Units
	}
	call.Request.WithoutDependencies = true
}

// warnings returns the consumers that an approval does not deploy.
func (l limits) warnings() (warnings []string) {
	if l.approval == nil {
		return nil
	}
	for _, f := range l.approval.Skipped {
		warnings = append(warnings, f.Unit+" keeps its document and its old values: "+f.Reason)
	}
	return warnings
}

// deploy runs the form's operation in an environment, unless its changes were withdrawn while the job waited.
func (s *step) deploy(ctx context.Context, ops Operations, name string, l limits) int {
	if len(l.Stale) > 0 {
		return s.decline(name, l.Stale)
	}
	// Withdrawn services that are left out do not stop the others, but there may be no others.
	if len(l.Withdrawn) > 0 && !s.findWork(ctx, ops, name, l.restrict).pending {
		return s.decline(name, l.Withdrawn)
	}
	job, err := s.parsePresets(s.event.Form.deployment(name))
	for i := range job.Requests {
		l.restrict(&job.Requests[i])
		job.Requests[i].FailOn.ExceptHeld = l.Independent && s.event.Form.followsStages()
	}
	job.Warnings = append(job.Warnings, l.warnings()...)
	return s.runJob(ctx, ops, job, err)
}

// decline ends the job with the result stale.
func (s *step) decline(name string, findings []stage.Finding) int {
	problem := report.Problem{Severity: report.Error,
		Message: fmt.Sprintf("commit %s was not deployed: %s", report.Abbreviate(s.event.SHA), stage.Describe(findings)),
		Fix:     "the run of a newer commit deploys the changes that remain; to start one, run converge for " + allStages}
	s.raise(report.Serial(newSink(s.log)), problem)
	s.warnOf(s.files().Summary(markdown.Declined(name, problem)), "the job has no summary")
	return max(exitFailed, s.end(report.RunStale, nil))
}

// previewConverge shows the approvers of a manual converge its Units, and marks those that bypass an earlier stage.
func (s *step) previewConverge(ctx context.Context, ops Operations, all stages) error {
	name := s.event.Form["environment"]
	l, err := s.findLimits(ctx, ops, name, all.before(all.indexOf(name, ""), name))
	if err != nil && s.event.Form["approve"] != "" {
		return err
	}
	s.warnOf(err, "the summary does not compare "+name+" with the earlier stages")
	next := markdown.StagePlan{Warnings: map[string]string{}}
	for _, f := range slices.Concat(l.Untested, l.Withdrawn, l.Stale) {
		next.Warnings[f.Unit] = f.Reason
	}
	commit := s.event.SHA
	if l.approval == nil {
		next.Run = s.findWork(ctx, ops, name, func(*Request) {}).plan
	} else {
		commit = l.approval.Commit
		next.Run = report.Run{Environment: name}
		for _, unit := range l.approval.Units {
			next.Units = append(next.Units, report.UnitResult{Unit: unit, Outcome: report.Planned, Reason: "approved, or follows an approved Unit"})
		}
	}
	s.announce(commit, []markdown.StagePlan{next})
	return nil
}

// announce writes the work of the next job to the summary.
func (s *step) announce(commit string, plans []markdown.StagePlan) {
	s.warnOf(s.files().Summary(markdown.NextStage(commit, plans, s.summaryOptions())), "the job's summary lacks the next stage")
}
