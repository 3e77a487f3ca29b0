package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A stageWork describes the work that a converge of one environment would do.
type stageWork struct {
	// pending reports that the converge would publish or run something. A failed plan counts, so that the converge reports the error.
	pending bool
	// declined is the reason why the converge would apply none of the changed documents and do nothing else, or nil. held reports that a
	// hold is the cause.
	declined error
	held     bool
	// passable reports that later stages may start despite that hold, because they check each service themselves.
	passable bool
	// plan is the documents-only plan that these fields are derived from.
	plan report.Run
}

// stops reports whether the environment keeps later stages from starting, although it has nothing to run.
func (w stageWork) stops() bool { return w.declined != nil && !w.passable }

// continueAfter starts the next stage, unless an environment of the job's own stage has work left. The job's environment keeps the limits
// with which it was deployed: a newer build that has arrived since is the work of a newer run.
func (s *step) continueAfter(ctx context.Context, ops Operations, all stages, own int, environment string, l limits) int {
	var unfinished []string
	for _, name := range all[own] {
		var work stageWork
		if name == environment {
			work = s.workWithin(ctx, ops, name, l)
		} else {
			work = s.workAfter(ctx, ops, name, all.before(own, name))
		}
		if work.pending || work.stops() {
			unfinished = append(unfinished, name)
		}
	}
	if len(unfinished) == 0 || ctx.Err() != nil {
		return s.startNextStage(ctx, ops, all, own+1)
	}
	s.warn("this job starts no later stage, because work is left in "+strings.Join(unfinished, ", "),
		"the job that finishes it continues, or else the next push or scheduled run")
	return exitOK
}

// startNextStage starts the first stage with work, from the index first on. That is 0 in the job route.
//
// If only held work is found, route fails, so that the run does not look like a deployment. A stage's job only warns: it has deployed its
// own environment, whose tests must run.
func (s *step) startNextStage(ctx context.Context, ops Operations, all stages, first int) int {
	var refused stageWork
	for i := first; i < len(all) && !refused.stops(); i++ {
		var pending []string
		var plans []markdown.StagePlan
		for _, name := range all[i] {
			work := s.workAfter(ctx, ops, name, all.before(i, name))
			firstRefusal := work.declined != nil && refused.declined == nil
			switch {
			case work.pending:
				pending = append(pending, name)
				plans = append(plans, markdown.StagePlan{Run: work.plan})
			case work.stops(), firstRefusal:
				refused = work
			}
		}
		if ctx.Err() != nil {
			return s.end(report.RunFailed, ctx.Err())
		}
		if len(pending) > 0 {
			s.announce(s.event.SHA, plans)
			return s.start(i, pending)
		}
	}
	if refused.declined != nil {
		err := fmt.Errorf("%s cannot be deployed, so no later stage starts: %w", refused.plan.Environment, refused.declined)
		if first == 0 || !refused.held {
			return s.end(report.RunFailed, err)
		}
		s.warn(err.Error(), "")
	}
	if first > 0 {
		return exitOK
	}
	const idle = "every environment of the workflow is up to date"
	s.warnOf(s.files().Summary("There is nothing to do: "+idle+".\n"), "the job has no summary")
	return s.runJob(ctx, ops, Job{Idle: idle}, nil)
}

// workAfter returns the work of an environment's job, given the environments of the earlier stages.
func (s *step) workAfter(ctx context.Context, ops Operations, name string, earlier []string) stageWork {
	l, err := s.findLimits(ctx, ops, name, earlier)
	if err != nil {
		return s.unplanned(name, err)
	}
	return s.workWithin(ctx, ops, name, l)
}

// workWithin returns the work of a converge that keeps to the limits.
func (s *step) workWithin(ctx context.Context, ops Operations, name string, l limits) stageWork {
	if len(l.Held) > 0 {
		return stageWork{declined: errors.New(stage.Describe(l.Held)), held: true, plan: report.Run{Environment: name}}
	}
	work := s.findWork(ctx, ops, name, l.restrict)
	work.passable = work.held && l.Independent
	return work
}

// findWork compares an environment with the documents of the run's commit. No driver runs.
func (s *step) findWork(ctx context.Context, ops Operations, name string, adjust func(*Request)) stageWork {
	p := preset{"operation": string(params.Plan), "environment": name, "documents-only": "true"}
	if unit := s.event.Form["unit"]; unit != "" {
		p["units"] = unit
	}
	plan, err := s.query(ctx, ops, p, adjust)
	if err != nil {
		return s.unplanned(name, err)
	}
	s.note(name + ": " + report.CountPlan(plan.Run).String())
	work := stageWork{plan: plan.Run}
	work.pending = plan.Run.WouldPublish || plan.Run.Result == report.RunPlanned || plan.Run.Result == report.RunFailed
	if !work.pending && len(plan.Run.LeftOut) > 0 {
		work.declined = cmp.Or(plan.Declined, errors.New(plan.Run.LeftOut[0].String()))
		work.held = true
	}
	if !work.pending || plan.Declined == nil {
		return work
	}
	// The converge would refuse the documents, for example because of a hold. It would still deploy Units that are already published,
	// such as those of a rollback, so there is work if any Unit is ready.
	status, err := s.query(ctx, ops, preset{"operation": string(params.Status), "environment": name}, adjust)
	if err != nil || slices.ContainsFunc(status.Run.Units, func(u report.UnitResult) bool { return u.State == report.Ready }) {
		return work
	}
	return stageWork{plan: plan.Run, declined: plan.Declined, held: apply.Declined(plan.Declined) == report.RunHeld}
}

// unplanned returns the work of an environment that cannot be compared.
func (s *step) unplanned(name string, err error) stageWork {
	s.note(name + " cannot be planned: " + err.Error())
	return stageWork{pending: true, plan: report.Run{Environment: name, Result: report.RunFailed}}
}

// query runs a read-only operation without reporting its result. It calls adjust on the request first.
func (s *step) query(ctx context.Context, ops Operations, p preset, adjust func(*Request)) (Result, error) {
	job, err := s.parsePresets([]preset{p})
	if err != nil || len(job.Requests) == 0 {
		return Result{}, err
	}
	adjust(&job.Requests[0])
	return ops.Run(ctx, job.Requests[0], report.Serial())
}

// warn logs a warning and keeps it for the annotations.
func (s *step) warn(message, fix string) {
	s.raise(report.Serial(newSink(s.log)), report.Problem{Severity: report.Warning, Message: message, Fix: fix})
}
