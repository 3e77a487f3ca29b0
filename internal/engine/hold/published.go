package hold

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// reportPublishedWork logs and returns warnings about changes that a new hold does not stop: published changes that
// are not deployed yet, and open pull requests. The hold is already in place, so an error is also reported as a
// warning.
func (op *Operation) reportPublishedWork(ctx context.Context, view *environment.View, h holds.Hold) (warnings []report.Problem) {
	warn := func(e *report.Explanation) {
		warnings = append(warnings, op.Report.Problem(report.Warning, e.Note("PENDING")))
	}
	if pending := pendingUnits(view, h); len(pending) > 0 {
		e := report.Explain("the hold does not stop the pending changes of %s, and the next deployment makes them", report.Names(pending))
		warn(e.Advising("to undo them, roll back"))
	}
	proposals, err := op.openProposals(ctx, view, h)
	if err != nil {
		warn(report.Explain("open pull requests could not be checked").Quoting(err.Error()))
	}
	for _, ref := range slices.Sorted(maps.Keys(proposals)) {
		warn(report.Explain("merging `%s` would still deploy %s", ref, report.Names(proposals[ref])).Advising("to stop that, close its pull request"))
	}
	return warnings
}

// pendingUnits returns the frozen Units whose desired state is not deployed, sorted.
func pendingUnits(view *environment.View, h holds.Hold) []string {
	pending := slices.Clone(h.Waiting)
	for _, name := range view.State.Names() {
		status, _ := view.State.Status(name) // a Unit with invalid evidence does not run
		deleting := view.State.Unit(name).Metadata.Deletion != nil
		if h.Freezes(name) && (status.Condition == observed.Ready || deleting) {
			pending = append(pending, name)
		}
	}
	slices.Sort(pending)
	return slices.Compact(pending)
}

// openProposals returns the frozen Units that each open candidate changes, by its branch.
func (op *Operation) openProposals(ctx context.Context, view *environment.View, h holds.Hold) (map[string][]string, error) {
	if !view.Gated() {
		return nil, nil
	}
	candidates, err := publish.OpenCandidates(ctx, op.Environments.Store, view)
	if err != nil {
		return nil, err
	}
	proposals := map[string][]string{}
	for _, c := range candidates {
		frozen := slices.DeleteFunc(c.Units, func(name string) bool { return !h.Freezes(name) })
		if len(frozen) > 0 {
			proposals[c.Ref] = frozen
		}
	}
	return proposals, nil
}
