package action

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// ask opens the engine of an environment for a question.
func (j *workflowJob) ask(ctx context.Context, environment string, question func(*engine.Engine) error) error {
	job, err := j.parsePresets([]preset{{"operation": string(params.Status), "environment": environment}})
	if err != nil {
		return err
	}
	return askAfter(ctx, j.ops, job.Requests[0], question)
}

// holdsIn returns the holds of some environments.
func (j *workflowJob) holdsIn(ctx context.Context, environments []string) (all holds.List, _ error) {
	err := j.ask(ctx, environments[0], func(e *engine.Engine) (err error) {
		all, err = e.Stages.HoldsIn(ctx, environments)
		return err
	})
	return all, err
}

// holdsOn returns the function of markdown.Member. It reads the holds only if a page advises a lift.
func (j *workflowJob) holdsOn(ctx context.Context, members []string) func(units []string) []string {
	inForce := sync.OnceValue(func() holds.List {
		all, err := j.holdsIn(ctx, members)
		j.step.warnOf(err, "the advised lift lacks the holds of the other environments")
		return all
	})
	return func(units []string) []string {
		return inForce().Where(func(h holds.Hold) bool { return slices.ContainsFunc(units, h.Freezes) }).IDs()
	}
}

// unknownHolds returns a warning if the form's lift names holds that are in force in none of its environments.
func (r routing) unknownHolds(ctx context.Context, environments ...string) []report.Problem {
	named := holdsToLift(r.step.own)
	if r.step.own.Operation() != form.LiftHold || len(named) == 0 {
		return nil
	}
	inForce, err := r.holdsIn(ctx, environments)
	unknown := slices.DeleteFunc(named, func(id string) bool { return slices.Contains(inForce.IDs(), id) })
	if err != nil || len(unknown) == 0 { // the preview reports the error
		return nil
	}
	e := report.Explain("no hold in %s has the ID %s", report.Names(environments), report.Names(unknown)).
		Advising("it was lifted already, or belongs to another environment; the operation `status` lists the holds")
	return []report.Problem{e.Problem(report.Warning)}
}
