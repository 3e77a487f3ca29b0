package action

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// runRequest runs one of the step's Requests, reports its result and returns its exit code.
func (s *step) runRequest(ctx context.Context, req Request, ops Operations) int {
	if req.Operation == params.Comment {
		url, err := s.commentFromFile(ctx, req)
		return s.end(report.RunPublished, err, stepfile.Output{Name: "comment-url", Value: url})
	}
	sink := newSink(s.log)
	bus := report.Serial(sink)
	comment := s.beginComment(ctx, req)
	if comment != nil {
		bus = report.Serial(sink, comment)
	}
	stop := bus.Heartbeat(ctx, heartbeat)
	req.Review.PullRequests = s.notifier(req).ReviewedPlans(req.PlanAuthor)
	req.ListCommits = s.postsOutcome(req)
	req.DesiredAtStart = s.previous.Run.DesiredBefore
	s.addEarlierStages(req)
	req.limitTo(s.previous.Outcome)
	done, err := s.runOnce(ctx, req, bus, ops)
	done.Reverted = revertsIn(ctx, ops, req, done.Commits)
	done.Edited = s.editsOfPush(ctx, ops, req)
	s.previous = done
	err = errors.Join(err, s.keepRecord(ctx, req, comment, &done))
	run := done.Run
	s.tally.changed = union(s.tally.changed, done.Publication.Units)
	if done.Reconciled != nil && *done.Reconciled {
		s.tally.reconciled = true
	}
	stop()
	sink.Close()
	if run.Operation == "" { // it failed before it began
		run.Operation = report.Operation(req.Operation)
		run.Environment = req.Environment
	}

	run.Problems = append(run.Problems, s.planWarnings(req, done)...)
	s.all.Problems = report.MergeProblems(s.all.Problems, run.Problems)
	if req.Operation == params.Converge { // it has the final state of the Units that the step has published
		s.all.Units = nil
	}
	s.all.Units = append(s.all.Units, run.Units...)
	code := exitOK
	if err != nil {
		run.Result = report.RunFailed
		done = Result{}
		if errors.As(err, &done.NoTarget) {
			err = errors.New(done.NoTarget.MessageFor(s.describeRevisionInput()))
		}
		run.Problems = append(run.Problems, s.problemsOf(err)...)
		code = s.fail(bus, err)
	} else if run.Result == report.RunFailed {
		code = exitFailed
	} else if problems := req.FailOn.StepProblems(done.Outcome); len(problems) > 0 {
		code = exitFailed
		run.Problems = append(run.Problems, problems...)
		done.Forbidden = problems
		s.raise(bus, problems...)
	}
	done.Run = run
	if run.Operation == report.OpPlan { // it is the step's only Request, and its headline becomes a notice
		run.Problems, run.Units = s.all.Problems, s.all.Units
		s.all = run
	}
	return max(code, s.reportResult(ctx, req, done, comment, bus))
}

// planWarnings warns if a plan cannot count as the review of its pull request, because no driver ran.
func (s *step) planWarnings(req Request, done Result) []report.Problem {
	needsReview := done.RecordRequired && s.event.PullRequest != 0 && !done.Run.Trial
	if req.onlyComparesDocuments() && needsReview && report.CountPlan(report.OwnChanges(done.Run)).Unplanned > 0 {
		return []report.Problem{report.Unreviewed()}
	}
	return nil
}

// reportResult writes a Request's result to the log, the forge, the step's outputs and the job summary. It returns a non-zero exit
// code if the outputs or a required review record could not be stored.
func (s *step) reportResult(ctx context.Context, req Request, done Result, comment *notify.PlanComment, bus *report.Bus) int {
	code := exitOK
	s.log.quoteAll(done.Text)
	if err := s.postPlan(ctx, req, comment, done); err != nil {
		done.Run.Result = report.RunFailed
		done.Run.Problems = append(done.Run.Problems, problemsOf(err)...)
		code = max(code, s.fail(bus, err))
	}
	s.tally.add(done.Run)
	s.tally.idle = done.Idle
	s.tally.planJSON = s.savePlanFiles(req, done.Run)
	s.postOutcomeOrDrift(ctx, req, done)
	if err := s.setOutputs(outputsOf(done, s.tally)...); err != nil {
		code = max(code, s.fail(bus, err))
	}
	s.postPreview(ctx, req, done)
	s.summarize(req, done)
	return code
}

// runOnce runs a request. For the drift check that follows a repair, it returns the repair's own findings instead of checking
// again.
func (s *step) runOnce(ctx context.Context, req Request, sink report.Sink, ops Operations) (done Result, err error) {
	if req.Operation == params.Verify && s.repair.Drift != nil {
		done.Run = *s.repair.Drift
		return done, nil
	}
	done, err = ops.Run(ctx, req, sink)
	if done.Drift != nil {
		s.repair = done
	}
	return done, err
}
