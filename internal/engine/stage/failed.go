package stage

import (
	"context"
	"slices"

	releases "github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Rollbacks returns the rollbacks after which the other services continue to the next stage, although Units have failed in an environment
// of the stage with an index. It returns none if they would not: services are not independent, or a Unit has nothing to return to.
func (r Router) Rollbacks(ctx context.Context, index int, name string, failed []string) (rollbacks []report.ServiceRollback, err error) {
	if len(failed) == 0 || index+1 >= len(r.Stages) {
		return nil, nil
	}
	err = r.Open(ctx, name, func(s Session) error {
		if independent, err := s.allIndependent(ctx, append([]string{name}, r.Stages[index+1]...)); !independent {
			return err
		}
		view, err := s.Environments.View(ctx, s.Converge.Target)
		if err != nil {
			return err
		}
		rollbacks = s.rollbacksOf(ctx, view, failed)
		return nil
	})
	return rollbacks, err
}

func (op *Operation) allIndependent(ctx context.Context, names []string) (bool, error) {
	for _, name := range names {
		scope, err := op.Environments.Open(ctx, environment.Target{Environment: name})
		if err != nil {
			return false, err
		}
		if policy, err := op.Environments.ReadRules(ctx, scope).Policy(); err != nil || !policy.Independent() {
			return false, err
		}
	}
	return true, nil
}

// rollbacksOf returns a rollback for each service with failed Units, or none unless they restore all of those.
func (op *Operation) rollbacksOf(ctx context.Context, view *environment.View, failed []string) (rollbacks []report.ServiceRollback) {
	graph := selection.OfState(view.State)
	var restored []string
	for _, unit := range failed {
		if slices.Contains(restored, unit) {
			continue
		}
		service := graph.ServiceOf(unit)
		revision, err := releases.Search{Reader: op.Apply.Builder, View: view, Names: service.Units}.Previous(ctx)
		if err != nil { // no earlier release has passed
			return nil
		}
		units := slices.DeleteFunc(slices.Clone(service.Units), func(name string) bool { return op.Environments.UnitAt(ctx, revision, name) == nil })
		if !slices.Contains(units, unit) { // a rollback keeps a newer Unit, which would fail again
			return nil
		}
		restored = append(restored, units...)
		rollback := report.ServiceRollback{Environment: view.Environment, Service: service.Name, Revision: revision}
		if !service.Stack {
			rollback.Units = units
			rollback.Separation = view.Separation(graph, environment.Spread{Causes: failed, Affected: units})
		}
		rollbacks = append(rollbacks, rollback)
	}
	return rollbacks
}
