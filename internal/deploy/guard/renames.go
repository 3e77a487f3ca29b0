package guard

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// NoRevertedRename refuses a new Unit that has a former name of a Unit whose document is gone. The revert of a rename looks like that,
// because it also removes the movedFrom. Both Units would then manage the same resources, and the teardown of the old one would destroy them.
func (g *Guards) NoRevertedRename(ctx context.Context, view *environment.View, built builder.Result) error {
	if built.Candidate == nil || built.Documents.FromDesiredState {
		return nil
	}
	moves := built.Candidate.Moves()
	definitions := built.LazyDefinitions()
	var errs []error
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		d := successorOf(view.State, built.Candidate, u)
		if d == nil || u.Metadata.Deletion != nil || moves[name] != "" {
			continue
		}
		pruned := prunes(built.Candidate, name)
		if !pruned && built.Documents.Defines(name) {
			continue
		}
		all, err := definitions()
		if err != nil {
			return err
		}
		if !pruned && all.MayDefine(name) {
			continue
		}
		behind, err := g.forkedWithout(ctx, built.Builder(), name)
		if err != nil {
			return err
		}
		if !behind {
			errs = append(errs, revertedRenameError(view.Environment, u, d, pruned))
		}
	}
	return desired.JoinDistinct(errs...)
}

// successorOf returns the declaration of a new Unit that has the kind and a former name of a desired Unit, or nil.
func successorOf(state *observed.State, c *desired.Candidate, u *observed.Unit) *desired.Declaration {
	for _, former := range state.FormerNames(u.Name) {
		d, _ := c.Decision(former)
		isNew := d.Declaration != nil && d.Declaration.Unit != nil && d.MovedFrom == ""
		if isNew && d.Declaration.Kind() == u.Kind {
			return d.Declaration
		}
	}
	return nil
}

// revertedRenameError returns the error of NoRevertedRename. pruned is set if the removal of the old Unit's document deletes it.
func revertedRenameError(env string, old *observed.Unit, d *desired.Declaration, pruned bool) error {
	var deletion string
	switch {
	case pruned:
		deletion = "by deploying a commit that has neither Unit"
	case old.Metadata.Owner != nil:
		deletion = "by deleting its Stack, or by deploying that Stack without it"
	default:
		deletion = "with " + remedy.Remedy{Operation: remedy.Delete}.About(env, old.Name, old.Metadata.UID).CommandOrForm()
	}
	return d.Placed(d.Unit.ErrorAt("/movedFrom",
		fmt.Sprintf("%s was renamed to %s, whose document is gone, so the teardown of %[2]s could destroy what %[1]s deploys", d.Name(), old.Name),
		fmt.Sprintf("to rename it back, %s; if %s is a different Unit, first destroy %s %s",
			ownership.RenameAdvice(old.Name, d.Name()), d.Name(), old.Name, deletion)))
}

// forkedWithout reports whether the documents are those of a pull request that is behind its base branch, and left it when a Unit had no
// document. The pull request has then not removed that document, and its merge will have it.
func (g *Guards) forkedWithout(ctx context.Context, b *builder.Builder, unit string) (bool, error) {
	revision := b.Documents().Revision
	if b.Scope.MergeTarget == "" || revision == "" {
		return false, nil
	}
	head, exists, err := g.store.Remote.Head(ctx, b.Scope.MergeTarget)
	if !exists || err != nil {
		return false, err
	}
	fork, err := g.store.History.MergeBase(ctx, revision, head)
	if fork == "" || fork == head || err != nil {
		return false, err
	}
	then, err := b.VersionAt(ctx, fork)
	if then == nil {
		return false, err
	}
	definitions, err := b.Definitions(then.Documents)
	return err == nil && !definitions.MayDefine(unit), err
}
