package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Rollbacks returns the rollbacks after which the other services continue to the next stage, although Units have failed in an environment
// of the stage with an index. It returns none if they would not: no stage waits, or a Unit has nothing to return to.
func (r Router) Rollbacks(ctx context.Context, index int, name string, failed []string) (rollbacks []report.ServiceRollback, err error) {
	if len(failed) == 0 || index+1 >= len(r.Stages) {
		return nil, nil
	}
	err = r.Open(ctx, name, nil, func(s Session) error {
		view, err := s.Environments.View(ctx, s.Converge.Target)
		if err != nil {
			return err
		}
		rollbacks = s.rollbacksOf(ctx, view, failed)
		return nil
	})
	if len(rollbacks) > 0 && !r.LaterStageWaits(ctx, index) {
		return nil, err
	}
	return rollbacks, err
}

// OthersWait reports whether a converge of all stages would deploy something after the rollbacks of an environment. It searches for the
// next stage as that run would. failed are all Units that have failed there, including the blocked ones.
func (r Router) OthersWait(ctx context.Context, name string, rollbacks []report.ServiceRollback, failed []string) (bool, error) {
	var restored []string
	err := r.Open(ctx, name, nil, func(s Session) error {
		view, err := s.Environments.View(ctx, s.Converge.Target)
		if err != nil {
			return err
		}
		graph := selection.OfState(view.State)
		for _, offer := range rollbacks {
			if offer.Units == nil {
				restored = append(restored, selection.Named(view.State.Names(), nil, []string{offer.Service})...)
			}
			restored = append(restored, offer.Units...)
		}
		r.expected = holds.List{{Environment: name, From: view.Desired.Revision(), Units: graph.WholeServices(restored)}}
		restored = graph.Deployment(restored)
		return nil
	})
	if err != nil {
		return false, err
	}
	next := r.Stages.next(0, func(index int, environment string) Work {
		work := r.workAt(ctx, index, environment)
		if environment == name {
			return afterRollback(work, restored, failed)
		}
		return work
	})
	return slices.ContainsFunc(next.Pending, Work.deploys), ctx.Err()
}

// afterRollback returns the work that remains once the converge of a rollback has run some Units. Any other failed Unit would stop the
// next run too.
func afterRollback(w Work, restored, failed []string) Work {
	w.Effects = slices.DeleteFunc(slices.Clone(w.Effects), func(e report.Effect) bool { return slices.Contains(restored, e.Unit) })
	switch {
	case slices.ContainsFunc(w.Effects, func(e report.Effect) bool { return slices.Contains(failed, e.Unit) }):
		w.State = Refused
	case w.State == Pending && len(w.Effects) == 0:
		w.State = ServicesHeld
	}
	return w
}

// rollbacksOf returns a rollback for each service with failed Units, or none unless they restore all of those.
func (op *Operation) rollbacksOf(ctx context.Context, view *environment.View, failed []string) (rollbacks []report.ServiceRollback) {
	graph, err := workset.ServiceGraph(ctx, view)
	if err != nil {
		return nil
	}
	var restored []string
	for _, unit := range failed {
		if slices.Contains(restored, unit) {
			continue
		}
		service, revision, err := op.lastReleased(ctx, view, graph, unit)
		if err != nil { // no earlier release has passed
			return nil
		}
		isNewer := func(name string) bool { return op.Environments.UnitAt(ctx, revision, name) == nil }
		units := slices.DeleteFunc(slices.Clone(service.Units), isNewer)
		offer := report.ServiceRollback{Environment: view.Environment, Service: service.Name, Revision: revision}
		request := rollback.Selection{ToDesiredRevision: revision, Stacks: []string{service.Name}}
		if !service.Stack {
			request.Stacks, request.Units, offer.Units = nil, units, units
		}
		if !op.Rollback.Undoes(ctx, view, request, []string{unit}) {
			return nil
		}
		offer.AlreadyRuns = op.Rollback.AlreadyRuns(ctx, view, request)
		consumers := slices.DeleteFunc(graph.UndeclaredConsumers(units), isNewer)
		restored = slices.Concat(restored, units, consumers)
		rollbacks = append(rollbacks, offer)
	}
	return rollbacks
}

// lastReleased returns the service to roll back after the failure of a Unit, and its previous state. That is the Unit's own service,
// unless the last release changed only its undeclared producers. Those are then returned as one service.
func (op *Operation) lastReleased(ctx context.Context, view *environment.View, graph *selection.Graph, unit string) (selection.Service, string, error) {
	service := graph.ServiceOf(unit)
	search := releaselookup.Search{Reader: op.Apply.Builder, View: view, Names: service.Units}
	if producers := graph.UndeclaredProducers(service.Units); len(producers) > 0 {
		wider := search
		wider.Names = slices.Concat(service.Units, producers)
		revision, changed, err := wider.LastRelease(ctx)
		isOwn := func(name string) bool { return slices.Contains(service.Units, name) }
		if err == nil && len(changed) > 0 && !slices.ContainsFunc(changed, isOwn) {
			return selection.Service{Name: graph.ServiceOf(changed[0]).Name, Units: graph.WholeServices(changed)}, revision, nil
		}
	}
	revision, err := search.Previous(ctx)
	return service, revision, err
}
