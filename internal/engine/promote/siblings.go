package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// The siblings of a target are the other environments that may be promoted from its source. A release that one of them has rolled back is
// promoted only by name.

// readSiblings returns the siblings that have recent rollbacks. It skips one that cannot be read, because its own runs report that.
func (op *Operation) readSiblings(ctx context.Context, envs environments) (siblings []content.Sibling, _ error) {
	names, err := environment.Names(envs.tree, envs.target.Project)
	if err != nil {
		return nil, err
	}
	var scopes []*environment.Scope
	var branches []string
	for _, name := range names {
		s, err := environment.OpenAt(envs.tree, envs.target.Project, name)
		if err == nil && name != envs.target.Environment && slices.Contains(s.Configuration.AllowedSources, envs.source.Environment) {
			scopes, branches = append(scopes, s), append(branches, s.Refs.Desired)
		}
	}
	heads, err := op.Environments.Heads(ctx, branches...)
	if err != nil {
		return nil, err
	}
	for _, s := range scopes {
		sibling, err := op.readSibling(ctx, s, heads[s.Refs.Desired])
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return nil, err
		}
		if err == nil && len(sibling.Rollbacks) > 0 {
			siblings = append(siblings, sibling)
		}
	}
	return siblings, nil
}

// readSibling reads a sibling at the head of its desired branch, which may be nil. It returns the zero value if there is no rollback.
func (op *Operation) readSibling(ctx context.Context, s *environment.Scope, head *gitstate.Snapshot) (content.Sibling, error) {
	if head == nil {
		return content.Sibling{}, nil
	}
	rollbacks, err := history.RecentRollbacks(ctx, op.Environments.Store, head)
	if err != nil || len(rollbacks) == 0 {
		return content.Sibling{}, err
	}
	view, err := op.Environments.ReadAt(s, head, nil)
	return content.Sibling{View: view, Rollbacks: rollbacks}, err
}

// rolledBackBySibling returns an obstacle if a service that is not named would get a release that a sibling has rolled back. While the
// target holds the service, that hold is the obstacle instead.
func (c chooser) rolledBackBySibling(ctx context.Context, p *promotion, service content.Service) (selection.Obstacle, error) {
	isHeld := !c.order.LiftHold && len(c.view.Origins().Freezing(service.Units)) > 0
	if service.RolledBack == nil || !c.order.releasesAll() || isHeld {
		return selection.Obstacle{}, nil
	}
	if c.order.LiftHold || c.order.basis == reviewed { // the user may have chosen to undo the target's own rollback of that release
		if undoes, err := p.undoesRollback(ctx, c.view, service.Service); undoes || err != nil {
			return selection.Obstacle{}, err
		}
	}
	return overridable(selection.Returns, explainSiblingRollback(report.Textf("it would get"), service.RolledBack)), nil
}

// undoesRollback reports whether the promotion gives a service content that the target has rolled back.
func (p *promotion) undoesRollback(ctx context.Context, view *environment.View, service selection.Service) (bool, error) {
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return false, err
	}
	returns, _, err := in.findReturns(ctx)
	return slices.ContainsFunc(returns, func(back history.ReintroducedChange) bool {
		return (back.Content || back.Whole) && slices.Contains(service.Units, back.Unit)
	}), err
}

// warnOfSiblingRollbacks returns a warning for each service that gets such a release.
func warnOfSiblingRollbacks(release *content.Release) (warnings []report.Note) {
	for _, service := range release.Services {
		if service.RolledBack != nil {
			warnings = append(warnings, explainSiblingRollback(report.Textf("`%s` gets", service.Name), service.RolledBack).Note("RETURNS"))
		}
	}
	return warnings
}

func explainSiblingRollback(lead report.Text, r *content.SiblingRollback) *report.Explanation {
	return report.Explain("%s %s", lead, apply.DescribeRelease(r.View.Environment, r.Rollback)).Quoting(r.Reason)
}
