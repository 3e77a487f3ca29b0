package promote

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resolveRelease returns the desired commit of the source that the order names with a tag or a source commit. It returns any other
// revision unchanged.
func (s sourcePicker) resolveRelease(ctx context.Context) (string, error) {
	source, err := s.op.Sources.Pin(ctx, s.envs.source, "")
	if err != nil {
		return "", err
	}
	name, isRelease := releaselookup.Parse(ctx, s.op.Environments.Store, source.Head, s.order.SourceDesiredRevision)
	if !isRelease {
		return s.order.SourceDesiredRevision, nil
	}
	search, err := s.op.newSearch(s.order, s.view, s.envs.source, source)
	if err != nil {
		return "", err
	}
	revision, err := search.Find(ctx, name)
	if err != nil {
		return "", err
	}
	shipsOtherFiles := !s.policy.Proven() && s.order.kind() == namedRelease && name.Commit != s.envs.revision
	if shipsOtherFiles {
		return "", &document.Error{File: s.envs.target.Configuration.File, Pointer: "/spec/policy/promote",
			Message: fmt.Sprintf("must be proven to release %s; otherwise %s would get the files of HEAD", name.Text, s.order.To),
			Fix:     "set it, or give the same name as --hotfix too"}
	}
	return revision, nil
}

// checkGivenRelease refuses a reviewed plan whose source state is not the one that the user has named beside it.
func (o opener) checkGivenRelease(ctx context.Context, target, from *environment.Scope, planned *sourceenv.Source) error {
	given, revision := o.order.givenRelease, planned.Desired.Revision()
	if given == LastPromoted || strings.HasPrefix(revision, given) {
		return nil
	}
	refusal := contradicts("another source desired revision")
	name, isRelease := releaselookup.Parse(ctx, o.op.Environments.Store, revision, given)
	if !isRelease {
		return refusal
	}
	view, err := o.op.readTarget(ctx, target, o.order.plan)
	if err != nil {
		return err
	}
	search, err := o.op.newSearch(o.order, view, from, planned)
	if err != nil {
		return err
	}
	if has, err := search.Has(ctx, name); has || err != nil {
		return err
	}
	return refusal
}

// newSearch returns a search of the source environment that starts at one of its states.
func (op *Operation) newSearch(o order, target *environment.View, from *environment.Scope, start *sourceenv.Source) (releaselookup.Search, error) {
	view, err := op.Environments.ReadAt(from, start.Desired, start.Observed)
	if err != nil {
		return releaselookup.Search{}, err
	}
	view = view.WithServiceUnits(target.State.ServiceUnits) // the target decides what is released together
	return releaselookup.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(o.Stacks, o.Units), Target: target,
		Specification: o.SpecificationRevision}, nil
}
