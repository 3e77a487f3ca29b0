package stage

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A Router leads one run of the workflow through its stages. Each job asks it for the limits of its converge, and afterwards for the
// next stage that has work. Stages without work are thus skipped, and their approvers are not asked.
type Router struct {
	Stages Sequence
	// Commit is the run's commit.
	Commit string
	// Branch is the source branch. It is "" for a run that is not compared with it, such as a rollback.
	Branch string
	// Open calls use with a Session for an environment. Each Session reads the branches anew, because a job changes them.
	// It reads the fixed producers of other environments as they were with these Receipts.
	Open func(ctx context.Context, environment string, fixed records.ExternalReceipts, use func(Session) error) error
	// Log receives one line for each environment that is compared.
	Log func(text string)
	// Unattended is set for a push or the schedule. Found then receives the unfinished promotions that Limits finds.
	Unattended bool
	Found      func(UnfinishedPromotion)
	// Warned, if set, receives the problems of each converge that Preview predicts.
	Warned func([]report.Problem)
	// expected are the holds of Job.Expected.
	expected holds.List
}

// A Session is an open engine, and the converge that the job of one environment would run on it.
type Session struct {
	*Operation
	Converge converge.Request
	// Codes are the approval codes of that converge.
	Codes []string
	// Predict returns the effects of a converge.
	Predict func(context.Context, converge.Request) (operation.Outcome, error)
	// EditedSince returns the Units whose documents or files differ from those at a commit, or nil if that is unknown.
	EditedSince func(ctx context.Context, r converge.ApplyRequest, base string) ([]string, error)
}

// Limits checks the converge of an environment against the source branch and the environments of earlier stages.
func (r Router) Limits(ctx context.Context, name string, earlier []string) (l Limits, err error) {
	if r.Branch == "" && !r.Unattended {
		return l, nil
	}
	l.Unattended = r.Unattended
	err = r.Open(ctx, name, nil, func(s Session) (err error) {
		job := Job{Documents: s.Converge.ApplyRequest, Branch: r.Branch, Earlier: earlier, Expected: r.expected, Unattended: r.Unattended}
		if len(s.Codes) == 0 {
			l.CheckResult, err = s.Check(ctx, job)
			return err
		}
		approval, err := s.Approve(ctx, job, s.Codes)
		l = Limits{CheckResult: approval.CheckResult, Approval: &approval}
		return err
	})
	for _, p := range l.Unfinished {
		r.Found(p)
	}
	return l, err
}

// Objections returns the findings that forbid the converge of an environment, because its changes were withdrawn while the job waited.
func (r Router) Objections(ctx context.Context, name string, l Limits) []Finding {
	if len(l.Stale) > 0 || len(l.Withdrawn) == 0 {
		return l.Stale
	}
	return r.Preview(ctx, name, l).Objections
}

// Unfinished returns the environments of a stage that keep later stages from starting, after a job has deployed one of them. That one
// keeps the limits with which it was deployed: a newer build that has arrived since is the work of a newer run.
func (r Router) Unfinished(ctx context.Context, index int, deployed string, l Limits) (names []string, err error) {
	for _, name := range r.Stages[index] {
		var work Work
		if name == deployed {
			work = r.Preview(ctx, name, l)
		} else {
			work = r.workAt(ctx, index, name)
		}
		if work.State == Pending || work.State.Stops() {
			names = append(names, name)
		}
	}
	return names, ctx.Err()
}

// Next returns the first stage with work, from the index first on.
func (r Router) Next(ctx context.Context, first int) (Next, error) {
	next := r.Stages.next(first, func(index int, name string) Work { return r.workAt(ctx, index, name) })
	return next, ctx.Err()
}

// LaterStageWaits reports whether a stage after the one with an index has work that it would start next. For example, a stage that only
// promotions change has none after a push.
func (r Router) LaterStageWaits(ctx context.Context, index int) bool {
	later := slices.Concat(r.Stages[index+1:]...)
	return slices.ContainsFunc(later, func(name string) bool { return r.Preview(ctx, name, Limits{Unattended: r.Unattended}).State == Pending })
}

// Unlisted returns the environments of the checkout that are neither in a stage nor omitted on purpose.
func (r Router) Unlisted(ctx context.Context, omitted Sequence) (names []string, err error) {
	err = r.Open(ctx, r.Stages[0][0], nil, func(s Session) (err error) {
		names, err = s.EnvironmentNames()
		return err
	})
	listed := slices.Concat(r.Stages, omitted)
	return slices.DeleteFunc(names, func(name string) bool { return listed.Index(name) >= 0 }), err
}

// workAt returns the work of an environment's job in the stage with an index.
func (r Router) workAt(ctx context.Context, index int, name string) Work {
	l, err := r.Limits(ctx, name, r.Stages.Before(index, name))
	if err != nil {
		return r.unplanned(name, err)
	}
	work := r.Preview(ctx, name, l)
	if r.staysBehind(ctx, index, work, l) {
		return Work{Environment: name}
	}
	return work
}

// Preview returns the work of an environment's job, whose converge keeps to the limits. No driver runs.
func (r Router) Preview(ctx context.Context, name string, l Limits) Work {
	var work Work
	err := r.Open(ctx, name, l.Producers, func(s Session) error {
		request := r.commonPart(s.Converge)
		l.Restrict(&request)
		predicted, err := s.Predict(ctx, request)
		if err != nil {
			return err
		}
		if r.Warned != nil {
			r.Warned(predicted.Run.Problems)
		}
		if len(l.Unfinished) > 0 { // the documents of their waiting Units are no reason for a job
			predicted.Run.WouldPublish = false
		}
		work = workOf(name, predicted, l.PassesHolds)
		r.Log(name + ": " + wording.Count(len(work.Effects), "Unit") + " with work")
		return nil
	})
	if err != nil {
		work = r.unplanned(name, err)
	}
	work.Objections = l.objections(work.State)
	return work
}

// commonPart returns a converge without the options for publishing, which another stage's job may not have.
func (r Router) commonPart(c converge.Request) converge.Request {
	c.Authored = len(c.Files) == 0
	c.SourceRevision = cmp.Or(c.SourceRevision, r.Commit)
	c.LiftHold = false
	c.GateCovers = ""
	c.CandidateRef = ""
	return c
}

// unplanned returns the work of an environment that cannot be compared.
func (r Router) unplanned(name string, err error) Work {
	r.Log(name + " cannot be planned: " + err.Error())
	return Work{Environment: name, State: Pending, Err: err, Run: report.Run{Environment: name, Result: report.RunFailed}}
}
