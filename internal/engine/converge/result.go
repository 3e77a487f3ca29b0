package converge

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// lookAtAll brings the schedule up to date.
func (c *convergence) lookAtAll() error { return c.standing.Update(c.view.State, c) }

func (c *convergence) Limited() bool { return len(c.request.Units) > 0 || c.request.Partition != "" }

func (c *convergence) There(name string) bool {
	_, waits := c.view.State.Blocks[name]
	return waits || c.view.State.Unit(name) != nil || c.applier != nil && c.applier.Documents.Given[name]
}

// Stands is how a Unit stands by itself. What is ready, runs, has failed or is held by another run holds back all Units behind
// it: it is about to change.
func (c *convergence) Stands(name string) (schedule.State, error) {
	status, err := c.view.State.Status(name)
	if err != nil {
		return schedule.Settled, err
	}
	record := c.ran[name]
	switch {
	case record != nil && record.running, c.failedHere(name, status), c.heldElsewhere(name, status):
		return schedule.Busy, nil
	case status.Condition == observed.Ready:
		return schedule.Ready, nil
	}
	return schedule.Settled, nil
}

// failedHere tells whether a Unit failed in this run, or its evidence was changed: what is behind it must not start.
func (c *convergence) failedHere(name string, status observed.Status) bool {
	if status.Condition == observed.Invalid {
		return true
	}
	record := c.ran[name]
	return record != nil && !record.running && record.result.Outcome == report.Failed &&
		(status.Condition != observed.Ready || record.blob == c.blob(name))
}

// heldElsewhere tells whether another run holds a ready Unit.
func (c *convergence) heldElsewhere(name string, status observed.Status) bool {
	record := c.ran[name]
	return record != nil && !record.running && record.result.Outcome == report.Waiting &&
		status.Condition == observed.Ready && record.blob == c.blob(name)
}

func (c *convergence) blob(name string) string {
	if u := c.view.State.Unit(name); u != nil {
		return u.Blob
	}
	return ""
}

// finish fills in the run's results: every Unit in scope with what it came to.
func (c *convergence) finish(ctx context.Context, err error) {
	c.run.DesiredRevision = c.view.Desired.Revision()
	if c.applier != nil {
		c.run.SourceRevision = c.applier.Documents.Revision
	}
	if c.run.ObservedRevision == c.run.ObservedBefore {
		c.run.ObservedRevision = c.view.Observed.Revision()
	}
	if c.lookAtAll() != nil {
		c.run.Result = report.RunFailed
		return
	}
	heldBy, waitsFor := c.heldBack()
	results, stateErr := c.results(c.standing.Schedule.Order())
	if stateErr != nil {
		c.run.Result = report.RunFailed
		return
	}
	if c.applier != nil && c.request.WholeEnvironment() {
		inspect.MarkUnauthored(results, c.view.State, c.scope.Environment, func(name string) bool { return c.applier.Documents.Given[name] })
	}
	if !c.request.Authored && len(c.request.Files) == 0 && !c.Limited() && c.held == nil {
		if files, err := c.svc.Inspect.UnitFiles(c.scope); err == nil && len(files) == 0 { // else nobody asked for them
			inspect.MarkUnauthored(results, c.view.State, c.scope.Environment, c.svc.Inspect.Authored(ctx, c.view, files))
		}
	}
	waiting, failed := false, err != nil
	for i := range results {
		r := &results[i]
		record := c.ran[r.Unit]
		switch {
		case record != nil:
			state, reason := r.State, r.Reason
			producers, position, source, deleteWith := r.Producers, r.Position, r.SourceDir, r.DeleteWith
			*r = record.result
			r.State, r.Producers, r.Position, r.SourceDir, r.DeleteWith = state, producers, position, source, deleteWith
			inReview := c.inReview(r.Unit)
			if r.Outcome == report.Applied && (state == report.Wait || inReview) {
				r.Reason += "; now waits: " + reason
			}
			if inReview && r.Outcome != report.Failed {
				r.State = report.Wait
			}
		case r.State == report.Invalid: // its error says what to do
		case c.inReview(r.Unit):
			r.Outcome = report.Waiting // its reason names the proposal
		case c.keptReason(r.Unit) != "":
			r.Outcome, r.Reason = report.Waiting, "its change is held back: "+c.keptReason(r.Unit)
			r.Stuck = c.applier.Stuck[r.Unit]
		case waitsFor[r.Unit] != "":
			r.Outcome, r.Reason = report.Waiting, "its producer "+waitsFor[r.Unit]+" is leased by another run"
		case c.deleting(r.Unit):
			r.Reason = c.deletionReason(r.Unit)
		case heldBy[r.Unit] != "":
			r.Outcome, r.Reason = report.Skipped, "its producer "+heldBy[r.Unit]+" failed"
		case r.State == report.Ready:
			r.Outcome, r.Reason = report.Skipped, "the run ended before it started"
		}
		waiting = waiting || r.State == report.Wait || r.Outcome == report.Waiting
		failed = failed || r.Outcome == report.Failed || r.Outcome == report.Skipped
	}
	c.run.Units = c.withDestroyed(results)
	for i, r := range c.run.Units {
		if u := c.view.State.Unit(r.Unit); u != nil {
			c.run.Units[i].Template = inspect.TemplateOf(c.view.State, u)
		}
	}
	if refused := (*operation.RefusedError)(nil); !errors.As(err, &refused) || refused.Begun {
		c.tellWaiting()
		c.svc.Inspect.ReportUnauthored(c.run.Units)
		c.svc.Report.OutdatedImages(c.view.State, c.run.Units)
		c.svc.Inspect.ReportInvalid(c.run.Units)
	}
	switch {
	case failed:
		c.run.Result = report.RunFailed
	case waiting:
		c.run.Result = report.RunWaiting
	default:
		c.run.Result = report.RunClean
	}
}

// inReview tells whether this run proposed another document for a Unit: what stands there may be done, but it is not what is authored.
func (c *convergence) inReview(name string) bool {
	_, found := slices.BinarySearch(c.proposed, name)
	return found
}

// heldBack are the ready Units that a failed producer holds back, and those that wait for one that another run holds.
func (c *convergence) heldBack() (heldBy, waitsFor map[string]string) {
	check := func(of func(string, observed.Status) bool) map[string]string {
		return c.standing.Schedule.Behind(func(name string) bool {
			status, err := c.view.State.Status(name)
			return err == nil && of(name, status)
		})
	}
	heldBy, waitsFor = check(c.failedHere), check(c.heldElsewhere)
	for name := range waitsFor {
		if heldBy[name] != "" {
			delete(waitsFor, name)
		}
	}
	other := func(name, _ string) bool {
		state, err := c.Stands(name)
		return err != nil || state != schedule.Ready
	}
	maps.DeleteFunc(heldBy, other)
	maps.DeleteFunc(waitsFor, other)
	return heldBy, waitsFor
}

func (c *convergence) results(names []string) ([]report.UnitResult, error) {
	var results []report.UnitResult
	var err error
	if c.applier != nil && c.candidate != nil {
		results, err = c.applier.Results(c.view, c.candidate)
	} else {
		results, err = inspect.Results(c.view.State, names)
	}
	if err != nil {
		return nil, err
	}
	apply.MarkProposed(results, c.candidate, c.publication)
	covered := make(map[string]bool, len(names))
	for _, name := range names {
		covered[name] = true
	}
	results = slices.DeleteFunc(results, func(r report.UnitResult) bool { return !covered[r.Unit] })
	slices.SortFunc(results, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	return results, nil
}
