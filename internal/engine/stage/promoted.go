package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// Promoted returns those environments of a stage that take promotions. from is the source that the user named, or "". Their jobs run
// in parallel, so it returns an error if one of them is promoted from another.
func (op *Operation) Promoted(members []string, from string) (promoted []string, _ error) {
	project, err := environment.LoadProject(op.Environments.Work)
	if err != nil {
		return nil, err
	}
	var sources graph.Graph
	for _, name := range members {
		configuration, _, err := environment.Load(op.Environments.Work, project, name)
		if err != nil {
			return nil, err
		}
		allowed := configuration.AllowedSources
		if slices.Contains(allowed, from) {
			allowed = []string{from}
		}
		if len(allowed) > 0 {
			promoted = append(promoted, name)
			sources.Add(name, allowed...)
		}
	}
	order := sources.Restrict(promoted)
	for _, name := range promoted {
		if earlier := order.Producers(name); len(earlier) > 0 {
			return nil, report.Explain("one run cannot promote the stage, because `%s` is promoted from `%s`", name, earlier[0]).
				Advising("promote each environment in its own run, in this order: %s", report.AllNames(order.Order())).Err()
		}
	}
	return promoted, nil
}

// HoldsIn returns the holds of some environments.
func (op *Operation) HoldsIn(ctx context.Context, environments []string) (all holds.List, _ error) {
	for _, name := range environments {
		view, err := op.Environments.View(ctx, environment.Target{Environment: name})
		if err != nil {
			return nil, err
		}
		all = append(all, view.Holds...)
	}
	return all, nil
}
