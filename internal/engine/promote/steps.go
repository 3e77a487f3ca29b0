package promote

import (
	"cmp"
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// steps is one Promote in progress. Its methods are in the order in which they run.
type steps struct {
	op *Operation
	// request gets its defaults from open and prepare.
	request Request
	start   time.Time
	// target and view are set by open, and applier by prepare.
	target  *target
	view    *environment.View
	applier *apply.Applier
}

// open announces the run, reads the target environment and opens the source.
func (s *steps) open(ctx context.Context) (err error) {
	r := &s.request
	if s.target, err = s.op.open(ctx, r); err != nil {
		return err
	}
	s.op.Report.Emit(report.RunStarted{Operation: report.OpPromote, Environment: r.To})
	t := s.target
	if s.view, err = t.read(ctx); err != nil {
		return err
	}
	if r.From == "" {
		if r.From, err = t.defaultSource(*r, s.view); err != nil {
			return err
		}
	}
	if t.from == nil {
		if err := t.openSource(ctx, r.From); err != nil {
			return t.explainGoneSource(ctx, *r, s.view, err)
		}
	}
	if !r.publishes() {
		return nil
	}
	return t.checkWritable(ctx)
}

// prepare chooses the content of the promotion, and finds its risks.
func (s *steps) prepare(ctx context.Context) (err error) {
	if s.applier, err = s.target.applier(ctx, s.request, s.view); err != nil {
		return err
	}
	s.op.Report.Refs(s.view)
	if s.view.Gated() {
		s.request.GateCovers = s.target.policy.WithOptions(resource.Policy{GateCovers: s.request.GateCovers}).GateCovers
		s.applier.GateCovers = s.request.GateCovers
		if s.target, s.applier, err = s.target.avoidNeedlessReview(ctx, s.request, s.applier, s.view); err != nil {
			return err
		}
	}
	if s.target.risks, err = s.target.findRisks(ctx, s.applier, s.view); err != nil {
		return err
	}
	s.applier.ReportsClone = true
	if release := s.target.release; release != nil {
		release.DescribeDigests(s.applier.Builder.Promoting.From)
	}
	return nil
}

// newRun starts the report, and logs the content of the promotion.
func (s *steps) newRun() report.Run {
	run := operation.NewRun(report.OpPromote, s.view)
	run.SourceRevision = s.target.revision
	run.Problems = s.target.reportRelease()
	return run
}

// publish builds the candidate and checks it. Unless the run is dry, it then asks the user and pushes.
func (s *steps) publish(ctx context.Context) (*desired.Candidate, publish.Outcome, error) {
	question := s.applier.NewQuestion(report.OpPromote)
	confirm := func(ctx context.Context, view *environment.View, c *desired.Candidate) error {
		if err := s.check(ctx, view, c); err != nil {
			return err
		}
		return question.Ask(ctx, view, c)
	}
	candidate, done, err := question.Apply(ctx, s.view, confirm)
	if err == nil && s.request.Dry { // Apply does not call confirm in a dry run
		err = s.check(ctx, done.View, candidate)
	}
	return candidate, done, err
}

// check runs the guards that only a promotion has.
func (s *steps) check(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if err := s.target.checkReviewed(ctx, s.applier, view, c); err != nil {
		return err
	}
	if err := s.target.checkShown(ctx, s.applier, view); err != nil {
		return err
	}
	return s.target.checkProven(ctx, s.request, c)
}

// conclude completes the report and the outputs, and ends the run.
func (s *steps) conclude(ctx context.Context, run report.Run, c *desired.Candidate, done publish.Outcome) (operation.Outcome, error) {
	if err := s.applier.Conclude(ctx, &run, c, done); err != nil {
		return operation.Outcome{}, err
	}
	run.Problems = append(run.Problems, s.target.reportUntested()...)
	run.Emptied = emptiedBy(s.applier.LeftOut(), s.view, c)
	if run.Result == report.RunPlanned {
		s.op.Report.Diffs(apply.ProposedUnits(done.View.Desired, c))
	}
	outcome, err := s.outputs(done)
	if err != nil {
		return operation.Outcome{}, err
	}
	if !s.request.Dry {
		s.op.Apply.ReportLineage(ctx, &run, done.View.Desired)
		outcome.Deployment = s.target.deployment(s.request, done.View, c)
		outcome.Deployment.Request.LeaveOut = s.applier.LeftOut()
		outcome.Deployment.Promoted = done.View.Desired.Revision()
	}
	refused := cmp.Or(apply.FailUnrenderable(&run, c), s.applier.InvalidInPreview(&run))
	s.op.Report.Finish(&run, s.start)
	outcome.Run = run
	return outcome, refused
}

// outputs returns the outcome with the values that describe the publication.
func (s *steps) outputs(done publish.Outcome) (outcome operation.Outcome, err error) {
	t := s.target
	outcome.Publication = done.Publication
	switch head := done.View.Desired.Revision(); {
	case s.request.Dry:
		outcome.Promotion = t.preview()
	case done.Revision != "":
		outcome.Promotion, err = t.record(done.Publication)
	case head != "": // a promotion without changes reports the current publication
		outcome.Publication = publish.Publication{Revision: head, TargetRef: t.scope.Refs.Desired, Status: "published"}
		outcome.Promotion = &operation.Promotion{SourceDesiredRevision: t.source.Desired.Revision()}
	}
	return outcome, err
}
