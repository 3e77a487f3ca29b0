package promote

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resolveRelease returns the desired commit of the source that a request names with a tag or a source commit. It returns any other
// revision unchanged.
func (t *target) resolveRelease(ctx context.Context, r Request, view *environment.View) (string, error) {
	source, err := t.op.Sources.Pin(ctx, t.fromScope(), "")
	if err != nil {
		return "", err
	}
	name, isRelease := release.Parse(ctx, t.op.Environments.Store, source.Head, r.SourceDesiredRevision)
	if !isRelease {
		return r.SourceDesiredRevision, nil
	}
	search, err := t.search(r, view, source.Desired, source.Observed)
	if err != nil {
		return "", err
	}
	revision, err := search.Find(ctx, name)
	if err != nil {
		return "", err
	}
	shipsOtherFiles := !t.policy.Proven() && !r.Hotfix && name.Commit != t.revision
	if shipsOtherFiles {
		return "", &document.Error{File: t.scope.Configuration.File, Pointer: "/spec/policy/promote",
			Message: fmt.Sprintf("must be proven to release %s; otherwise %s would get the files of HEAD", name.Text, r.To),
			Fix:     "set it, or give the same name as --hotfix too"}
	}
	return revision, nil
}

// checkPlannedRelease refuses a reviewed plan whose source state is not the one that the user has named beside it.
func (t *target) checkPlannedRelease(ctx context.Context, r Request, given string) error {
	planned := t.source.Desired.Revision()
	if given == LastPromoted || strings.HasPrefix(planned, given) {
		return nil
	}
	refusal := contradicts("another source desired revision")
	name, isRelease := release.Parse(ctx, t.op.Environments.Store, planned, given)
	if !isRelease {
		return refusal
	}
	view, err := t.read(ctx)
	if err != nil {
		return err
	}
	search, err := t.search(r, view, t.source.Desired, t.source.Observed)
	if err != nil {
		return err
	}
	if has, err := search.Has(ctx, name); has || err != nil {
		return err
	}
	return refusal
}

// search returns a search of the source environment that starts at two of its commits.
func (t *target) search(r Request, view *environment.View, desired, observed *gitstate.Snapshot) (release.Search, error) {
	source, err := t.op.Environments.ReadAt(t.fromScope(), desired, observed)
	if err != nil {
		return release.Search{}, err
	}
	source = source.WithServiceUnits(view.State.ServiceUnits) // the target decides what is released together
	return release.Search{Reader: t.op.Apply.Builder, View: source, Names: slices.Concat(r.Stacks, r.Units), Target: view}, nil
}
