package promote

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// While a plan waits, the release of another service may record later commits for a Unit that both include, such as their database. If
// that Unit has the content of the plan, those commits are no reason to refuse it.

// keepingNewerRecords returns the promotion in which each Unit that it does not change keeps its record, if that has a newer commit.
func (p *promotion) keepingNewerRecords(ctx context.Context, view *environment.View) (*promotion, error) {
	newer, err := p.withNewerRecords(ctx, view)
	if err != nil || len(newer) == 0 {
		return p, err
	}
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, err
	}
	ours, err := in.buildTrial(ctx)
	if err != nil {
		return p, gitstate.UnlessLost(ctx, err) // the promotion's own build reports it
	}
	theirs := p.op.Apply.Waiting(ctx, view)
	c := p.content
	c.keepRecords = slices.DeleteFunc(newer, func(name string) bool {
		has, read := history.Next(view, theirs, name)
		gets, _ := history.Next(view, ours, name)
		isKnown := has.Spec != nil && gets.Spec != nil
		return !isKnown || !history.Comparer{Files: in.files, Environment: view.Environment, References: read}.Same(ctx, has, gets)
	})
	return p.op.newPromotion(p.order, p.envs, p.policy, c)
}

// withNewerRecords returns the released Units whose files or documents come from a later commit than the promotion has chosen, sorted.
func (p *promotion) withNewerRecords(ctx context.Context, view *environment.View) (units []string, _ error) {
	chosen := p.chosenCommits()
	for _, name := range slices.Sorted(maps.Keys(chosen)) {
		has, err := view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		newer, err := p.precedes(ctx, p.envs.revision, has.Document)
		if err == nil && !newer {
			newer, err = p.precedes(ctx, chosen[name].Files, has.Files)
		}
		if err != nil {
			return nil, err
		}
		if newer {
			units = append(units, name)
		}
	}
	return units, nil
}

// precedes reports whether a commit is a proper ancestor of another. Either may be "" or lost.
func (p *promotion) precedes(ctx context.Context, commit, other string) (bool, error) {
	if commit == "" || other == "" || commit == other {
		return false, nil
	}
	precedes, err := p.op.Environments.Store.History.IsAncestor(ctx, commit, other)
	return precedes, gitstate.UnlessLost(ctx, err)
}
