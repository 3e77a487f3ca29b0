package stage

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Router leads one run of the workflow through its stages. Each job asks it for the limits of its converge, and afterwards for the
// next stage that has work. Stages without work are thus skipped, and their approvers are not asked.
type Router struct {
	Stages Sequence
	// Commit is the run's commit.
	Commit string
	// Branch is the source branch. It is "" for a run without limits, such as a rollback.
	Branch string
	// Open calls use with a Session for an environment. Each Session reads the branches anew, because a job changes them.
	Open func(ctx context.Context, environment string, use func(Session) error) error
	// Log receives one line for each environment that is compared.
	Log func(text string)
}

// A Session is an open engine, and the converge that the job of one environment would run on it.
type Session struct {
	*Operation
	Converge converge.Request
	// Codes are the approval codes of that converge.
	Codes []string
	// Plan returns a redacted plan. A Unit that fails is a part of the plan, and no error.
	Plan func(context.Context, plan.Request) (operation.Outcome, error)
	// Status returns the state of each published Unit.
	Status func(context.Context, environment.Target) (operation.Outcome, error)
}

// Limits checks the converge of an environment against the source branch and the environments of earlier stages.
func (r Router) Limits(ctx context.Context, name string, earlier []string) (l Limits, err error) {
	if r.Branch == "" {
		return l, nil
	}
	err = r.Open(ctx, name, func(s Session) (err error) {
		job := Job{Documents: s.Converge.ApplyRequest, Branch: r.Branch, Earlier: earlier}
		if len(s.Codes) == 0 {
			l.Verdict, err = s.Check(ctx, job)
			return err
		}
		approval, err := s.Approve(ctx, job, s.Codes)
		l = Limits{approval.Verdict, &approval}
		return err
	})
	return l, err
}

// Objections returns the findings that forbid the converge of an environment, because its changes were withdrawn while the job waited.
func (r Router) Objections(ctx context.Context, name string, l Limits) []Finding {
	if len(l.Stale) > 0 {
		return l.Stale
	}
	// Withdrawn services that are left out do not stop the others, but there may be no others.
	if len(l.Withdrawn) > 0 && r.compare(ctx, name, l).State != Pending {
		return l.Withdrawn
	}
	return nil
}

// Unfinished returns the environments of a stage that keep later stages from starting, after a job has deployed one of them. That one
// keeps the limits with which it was deployed: a newer build that has arrived since is the work of a newer run.
func (r Router) Unfinished(ctx context.Context, index int, deployed string, l Limits) (names []string, err error) {
	for _, name := range r.Stages[index] {
		var work Work
		if name == deployed {
			work = r.workWithin(ctx, name, l)
		} else {
			work = r.workAt(ctx, index, name)
		}
		if work.State == Pending || work.State.stops() {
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

// Preview returns the commit and the Units of a manual converge. Only an approval limits them, because any other manual converge
// bypasses the earlier stages on purpose.
func (r Router) Preview(ctx context.Context, name string, l Limits) (commit string, run report.Run) {
	if l.Approval == nil {
		return r.Commit, r.compare(ctx, name, Limits{}).Plan
	}
	run.Environment = name
	for _, unit := range l.Approval.Units {
		run.Units = append(run.Units, report.UnitResult{Unit: unit, Outcome: report.Planned, Reason: reason.Approved.List()})
	}
	return l.Approval.Commit, run
}

// Unlisted returns the environments of the checkout that are neither in a stage nor omitted on purpose.
func (r Router) Unlisted(ctx context.Context, omitted Sequence) (names []string, err error) {
	err = r.Open(ctx, r.Stages[0][0], func(s Session) (err error) {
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
	return r.workWithin(ctx, name, l)
}

// workWithin returns the work of a converge that keeps to the limits.
func (r Router) workWithin(ctx context.Context, name string, l Limits) Work {
	if len(l.Held) > 0 {
		return Work{Environment: name, State: Held, Reason: errors.New(Describe(l.Held))}
	}
	return r.compare(ctx, name, l)
}

// compare compares an environment with the documents of the run's commit. No driver runs.
func (r Router) compare(ctx context.Context, name string, l Limits) Work {
	work := Work{Environment: name}
	err := r.Open(ctx, name, func(s Session) error {
		s.Environments.FixedProducers = l.Producers
		l.Restrict(&s.Converge)
		planned, err := s.Plan(ctx, r.planOf(s.Converge))
		if err != nil {
			return err
		}
		r.Log(name + ": " + report.CountPlan(planned.Run).String())
		work.Plan = planned.Run
		work.State, work.Reason = stateOf(planned, l.Independent, func() bool { return s.anyReady(ctx) })
		return nil
	})
	if err != nil {
		return r.unplanned(name, err)
	}
	return work
}

// planOf returns the documents-only plan of a converge. It drops the options for publishing, which another stage's job may not have.
func (r Router) planOf(c converge.Request) plan.Request {
	p := plan.Request{ApplyRequest: c.ApplyRequest, Units: c.Units, Stacks: c.Stacks, WithoutDependencies: c.WithoutDependencies, Static: true}
	p.Authored = len(p.Files) == 0
	p.SourceRevision = cmp.Or(p.SourceRevision, r.Commit)
	p.LiftHold = false
	p.GateCovers = ""
	p.CandidateRef = ""
	return p
}

// anyReady reports whether a published Unit is ready to run. A failure counts, so that the converge reports it.
func (s Session) anyReady(ctx context.Context) bool {
	status, err := s.Status(ctx, s.Converge.Target)
	return err != nil || slices.ContainsFunc(status.Run.Units, func(u report.UnitResult) bool { return u.State == report.Ready })
}

// unplanned returns the work of an environment that cannot be compared.
func (r Router) unplanned(name string, err error) Work {
	r.Log(name + " cannot be planned: " + err.Error())
	return Work{Environment: name, State: Pending, Plan: report.Run{Environment: name, Result: report.RunFailed}}
}
