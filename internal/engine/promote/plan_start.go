package promote

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A planStart has the versions from which a reviewed plan has shown its changes. The plan names each by the document of its Receipt, but a
// Unit gets another document whenever one of its producers has run.
type planStart struct {
	op   *Operation
	plan *changeset.Record
	envs environments
}

// holds reports whether a Unit of the plan still runs the files, settings and input values that the plan started from. It may have the new
// values of a producer that the plan changes too, because the plan has shown those.
func (s planStart) holds(ctx context.Context, view *environment.View, name string) (bool, error) {
	planned, deployed := s.plan.Units[name].Deployed, deployedBlob(view, name)
	if u := view.State.Unit(name); planned == deployed || u == nil {
		return planned == deployed, nil
	}
	past := history.New(s.op.Environments.Store, view.State, observed.NewCache())
	then, err := past.WithDocument(ctx, name, planned)
	if err != nil {
		return false, err
	}
	now, err := past.WithDocument(ctx, name, deployed)
	if err != nil || !then.Exists() {
		return false, err
	}
	files := s.op.newComparer(s.envs)
	compare := history.Comparer{Files: files, Environment: view.Environment, References: view.Origins().Recorded(view.State.Unit(name))}
	isUnplanned := func(producer string) bool {
		_, changes := s.plan.Units[producer]
		return !changes
	}
	return compare.Same(ctx, then, now) && !slices.ContainsFunc(compare.NewValues(then, now), isUnplanned), nil
}

// publishedPlan returns the reviewed plan as it is stored with a candidate. It names the present Receipt of each Unit whose planned changes
// are still valid: one whose start holds, or a consumer that has yet to take the values of the changed Units.
func (s planStart) publishedPlan(ctx context.Context, view *environment.View, c *desired.Candidate) ([]byte, error) {
	record := *s.plan
	record.Units = maps.Clone(record.Units)
	record.Promotion = new(*record.Promotion)
	record.Promotion.LeftOutReasons = nil // they are only for the reports of this run
	changed := c.ChangedUnits()
	reached := selection.OfState(view.State).Deployment(changed)
	for name, unit := range record.Units {
		isValid := slices.Contains(reached, name) && !slices.Contains(changed, name)
		if !isValid {
			var err error
			if isValid, err = s.holds(ctx, view, name); err != nil {
				return nil, err
			}
		}
		if isValid {
			unit.Deployed = deployedBlob(view, name)
			record.Units[name] = unit
		}
	}
	return record.Encode()
}

// deployedBlob returns the blob ID of the document that a Unit last deployed, or "".
func deployedBlob(view *environment.View, name string) string {
	receipt, err := view.State.LastReceipt(name)
	if receipt == nil || err != nil { // the deployment reports an invalid Receipt
		return ""
	}
	return receipt.UnitBlob
}
