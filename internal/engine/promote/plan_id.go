package promote

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// identify returns the ID of a plan. c is the candidate that it would publish.
func (pl planner) identify(ctx context.Context, c *desired.Candidate, plan *changeset.Record) (dispatch.PlanID, error) {
	versions, err := pl.changedVersions(ctx, c)
	if err != nil {
		return dispatch.PlanID{}, err
	}
	work := slices.Concat(versions, plannedActions(plan))
	for _, note := range pl.description.reversals {
		work = append(work, note.Text)
	}
	id := dispatch.NewPlanID(plan.Promotion.DesiredRevision, plan.Promotion.SpecificationRevision, work)
	if len(versions) > 0 {
		return id, nil
	}
	if stored := pl.publishedPlan(ctx, plan.Promotion); stored != nil && isSubset(plannedActions(plan), plannedActions(stored)) {
		id.Digest = stored.Promotion.Digest
	}
	return id, nil
}

// changedVersions describes the present and the resulting version of each Unit that gets other files, settings or promoted values, or is
// marked for deletion. The values of its producers do not count, because they are unknown before the deployment.
func (pl planner) changedVersions(ctx context.Context, c *desired.Candidate) (versions []string, _ error) {
	p, view := pl.promotion, pl.view
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, err
	}
	trial, err := in.buildTrial(ctx)
	if err != nil {
		return nil, err
	}
	waiting := p.op.Apply.Waiting(ctx, view)
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		if p.applier.LeavesOut(name) {
			continue
		}
		has, hadRead := history.Next(view, waiting, name)
		gets, read := history.Next(view, trial, name)
		external, err := in.externalChanges(ctx, name, has, gets)
		if err != nil {
			return nil, err
		}
		if before, after := has.ContentDigest(hadRead), gets.ContentDigest(read); before != after || len(external) > 0 {
			versions = slices.Concat(versions, []string{name, before, after}, external)
		}
	}
	for _, d := range c.Decisions {
		if d.Disposition == desired.Marked && d.Changed {
			versions = append(versions, d.Unit, "deleted")
		}
	}
	return versions, nil
}

// externalChanges identifies the local modules and link targets that differ between two versions of a released Unit.
func (in *incoming) externalChanges(ctx context.Context, name string, has, gets history.Version) ([]string, error) {
	if has.Source == nil || gets.Source == nil {
		return nil, nil
	}
	return in.files.ExternalChanges(ctx, inputs.OfAuthored(in.view.Environment, in.units[name].Unit), has.Source.Revision, gets.Source.Revision)
}

// plannedActions lists the Unit, the address and the action of each change in a plan, sorted.
func plannedActions(plan *changeset.Record) (actions []string) {
	for name, unit := range plan.Units {
		for _, change := range unit.Changes {
			actions = append(actions, name+" "+change.Address+" "+string(change.Action))
		}
	}
	slices.Sort(actions)
	return actions
}

func isSubset(part, whole []string) bool {
	return !slices.ContainsFunc(part, func(item string) bool { return !slices.Contains(whole, item) })
}

// publishedPlan returns the stored plan with which the target has recently published the same promotion, or nil. The promotions of other
// services may have replaced it since.
func (pl planner) publishedPlan(ctx context.Context, planned *changeset.Promotion) *changeset.Record {
	const searchedCommits = 50
	commit := pl.view.Desired
	for range searchedCommits {
		stored, err := origin.RecordsAt(commit).Plan()
		if err == nil && isSamePromotion(stored.Promotion, planned) {
			return stored
		}
		if err != nil || len(commit.Parents()) == 0 { // no earlier commit has a plan that is still in force
			return nil
		}
		if commit, err = pl.promotion.op.Environments.Store.SourceSnapshot(ctx, commit.Parents()[0]); err != nil {
			return nil
		}
	}
	return nil
}

func isSamePromotion(stored, planned *changeset.Promotion) bool {
	if stored == nil || stored.Digest == "" {
		return false
	}
	sameCommits := stored.DesiredRevision == planned.DesiredRevision && stored.SpecificationRevision == planned.SpecificationRevision
	return sameCommits && reflect.DeepEqual(stored.Selection, planned.Selection)
}
