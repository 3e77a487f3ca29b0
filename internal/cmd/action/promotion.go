package action

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// planPromotion implements the job plan-promotion. For the operation promote it starts the environment's job, unless that would have no
// work, or would block a Unit for the lack of an approval code.
func (s *step) planPromotion(ctx context.Context, ops Operations, stages stage.Sequence) int {
	f := s.own
	// Gitea starts all jobs of a matrix. A workflow of an earlier release has no matrix here, and its input environment is ignored.
	own := s.gh.GetInput("environment")
	if isForAnother := own != "" && own != f.Environment(); isForAnother && s.formDefinition().OffersStage() {
		return s.runJob(ctx, ops, Job{Idle: "the run is for " + f.Environment()}, nil)
	}
	code, requiresCodes := s.runPromotionPlan(ctx, ops, false)
	if code != exitOK || f.Operation() != form.Promote {
		return code
	}
	if s.tally.idle {
		s.note("the promotion changes nothing in " + f.Environment() + ", so its job is not started")
		return exitOK
	}
	if unapproved := report.ExplainUnapproved(s.previous.Run, f.Words(form.Approve)); unapproved != nil && requiresCodes {
		return s.refuseUnapproved(unapproved.Problem(report.Error))
	}
	return s.startSelected(ctx, ops, stages)
}

// runPromotionPlan plans and records the form's promotion. It returns an exit code, and the input require-approval-codes.
// With mayBeHeld, it also succeeds if holds leave nothing to promote.
func (s *step) runPromotionPlan(ctx context.Context, ops Operations, mayBeHeld bool) (code int, requiresCodes bool) {
	job, err := s.parsePresets(promotionPlanPresets(s.own))
	for i, req := range job.Requests {
		job.Requests[i].FailOn.ExceptHeld = mayBeHeld
		if call, promotes := req.Call.(*promoteCall); promotes {
			call.Request.LaterApprovals = s.own.Words(form.Approve)
		}
	}
	inputs := &parser{get: s.gh.GetInput}
	requiresCodes = inputs.boolean("require-approval-codes") // the workflows of earlier releases lack it
	return s.runJob(ctx, ops, job, cmp.Or(err, inputs.err)), requiresCodes
}

// adviseNewPlan adds the entries of a new run to the page of the form's promotion, if its reviewed plan was stale.
func (s *step) adviseNewPlan(req Request) {
	if !s.usesForm() || len(req.Review.Files) == 0 || s.previous.Run.Result != report.RunStale {
		return
	}
	problem := explainOutdatedPlan(s.own).Problem(report.Error)
	s.raise(report.Serial(newSink(s.log)), problem)
	s.result.Run.Problems = slices.Insert(s.result.Run.Problems, 0, problem)
}

// refuseUnapproved fails the job of a plan that needs further approval codes.
func (s *step) refuseUnapproved(problem report.Problem) int {
	environment := s.own.Environment()
	s.raise(report.Serial(newSink(s.log)), problem)
	s.result.Run.Next = nil // the problem offers it
	s.topics = append(s.topics, markdown.Unapproved(environment, problem, s.optionsFor(environment)))
	return max(exitFailed, s.end(report.RunFailed, nil))
}
