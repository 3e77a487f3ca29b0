package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Pending returns the undeclared direct Units to which a candidate gives a new release, sorted. The candidate must be built with
// LastValues and with their documents. A renamed Unit is listed under both names.
//
// New values from the same environment are no release, because a Unit takes those even while it is left out.
func Pending(ctx context.Context, view *environment.View, files history.FileComparer, trial *desired.Candidate) (units []string) {
	for _, d := range trial.Decisions {
		if view.State.ServiceUnits.Assigned(d.Unit) || !releases(ctx, view, files, trial, d) {
			continue
		}
		units = append(units, d.Unit)
		if d.MovedFrom != "" {
			units = append(units, d.MovedFrom)
		}
	}
	slices.Sort(units)
	return units
}

// releases reports whether a decision adds or deletes a Unit, or changes its files, its settings or a value from another environment.
func releases(ctx context.Context, view *environment.View, files history.FileComparer, trial *desired.Candidate, d desired.Decision) bool {
	if d.Declaration == nil || d.Declaration.Published {
		return d.Disposition == desired.Marked && d.Changed
	}
	current := view.State.Unit(d.Unit)
	if current == nil || d.Disposition != desired.Resolved {
		return true
	}
	recorded := view.Origins().Recorded(current)
	local := slices.DeleteFunc(slices.Clone(d.Declaration.References()), func(ref *expression.Reference) bool {
		return !ref.ReadsProducer() || resource.IsExternal(ref.Unit) || !recorded.Has(ref)
	})
	compare := history.Comparer{Files: files, Environment: view.Environment, References: local}
	return !compare.Same(ctx, history.VersionOf(current.Unit), history.VersionOf(trial.Unit(d.Unit)))
}

// foresee returns the frozen Units whose change is refused only once a producer has run, such as a migration in the image of its
// application, if an undeclared consumer would be deployed without that change by then. It never returns nil.
func (r Result) foresee(ctx context.Context, view *environment.View) []string {
	graph := r.graph(view)
	waiting := slices.DeleteFunc(view.Origins().Frozen(), func(name string) bool {
		d, _ := r.Candidate.Decision(name)
		return len(d.Waits) == 0 || !r.Documents.selects(name)
	})
	if len(graph.UndeclaredConsumers(waiting)) == 0 {
		return []string{}
	}
	return graph.Awaited(waiting, r.pending(ctx, view))
}

// refused returns the frozen Units that the candidate would change, and the foreseen ones, sorted. It omits those that are left out.
func (r Result) refused(ctx context.Context, view *environment.View) []string {
	units := r.frozenChanges(ctx, view, r.Candidate, r.Excluded)
	for _, name := range r.foreseen {
		if view.Origins().Hold(name).Frozen() && !r.Excluded.Has(name) && !slices.Contains(units, name) {
			units = append(units, name)
		}
	}
	slices.Sort(units)
	return units
}

// waitingWith returns the services whose changes wait with those that the candidate has yet to leave out, and the selection.Graph.Idle
// Units. refused is the result of that method.
//
// It costs one more build, but only for a service with undeclared producers or consumers. A run excludes each service once.
func (r Result) waitingWith(ctx context.Context, view *environment.View, leftOut selection.Exclusions,
	refused []string) (waiting selection.Exclusions, idle []string) {
	if len(leftOut) == 0 {
		return nil, nil
	}
	graph := r.graph(view)
	if len(graph.Related(leftOut.Units())) == 0 {
		return nil, nil
	}
	pending := slices.Concat(refused, r.pending(ctx, view))
	if r.isLate(refused) {
		isPublished := func(name string) bool { // a plan publishes nothing, so it still finds these pending
			d, _ := r.previous.Decision(name)
			return d.Disposition == desired.Resolved
		}
		return nil, graph.Idle(leftOut.Units(), slices.DeleteFunc(pending, isPublished))
	}
	waiting = slices.DeleteFunc(graph.Waiting(leftOut, pending, r.deployingSelection(view)), func(service selection.Exclusion) bool {
		return !slices.ContainsFunc(service.Units, r.Documents.selects)
	})
	return waiting, graph.Idle(leftOut.Units(), pending)
}

// isLate reports whether some frozen Units are refused only now that their producers have run. They then hold nothing back, because the
// run has begun to publish the other changes, and would leave them half deployed.
func (r Result) isLate(refused []string) bool {
	return len(refused) > 0 && !slices.ContainsFunc(refused, func(name string) bool {
		before, _ := r.previous.Decision(name)
		now, _ := r.Candidate.Decision(name)
		producersHaveRun := len(before.Waits) > len(now.Waits) // a run may also build twice before any driver
		return !producersHaveRun || slices.Contains(r.foreseen, name)
	})
}

// pending returns the result of Pending for the request. If that is not known, it returns all that the documents define.
func (r Result) pending(ctx context.Context, view *environment.View) []string {
	r.reusable = nil // the run's next build resumes it
	trial, err := r.builder.buildCandidate(ctx, view, LastValues(view.State), r)
	if err != nil {
		return slices.DeleteFunc(r.KnownUnits(view), func(name string) bool { return !r.Documents.Given[name] })
	}
	return Pending(ctx, view, r.builder.files, trial.Candidate)
}

// deployingSelection returns the operation that applies a selection of the request's documents. It returns nil if there is none, and for
// a request that has a selection or is a patch, because a remedy would not repeat its options.
func (r Result) deployingSelection(view *environment.View) *remedy.Remedy {
	p := r.builder.Promoting
	switch {
	case r.Documents.selected != nil:
		return nil
	case p == nil:
		return new(remedy.Converging(view.Environment))
	case p.Proven == nil || p.Proven.Selection.Hotfix || p.Proven.Selection.Setting:
		return nil
	}
	return &remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Source: p.From.Environment}
}

// deployingAnyway returns one operation for all the waiting services that offer one, or nil.
func deployingAnyway(waiting selection.Exclusions) *remedy.Remedy {
	var all *remedy.Remedy
	var units []string
	for _, service := range waiting {
		for _, offered := range service.Remedies() {
			all, units = &offered, append(units, offered.Units...)
		}
	}
	if all != nil {
		slices.Sort(units)
		all.Units, all.Covered, all.Intent = units, units, remedy.Usual
	}
	return all
}
