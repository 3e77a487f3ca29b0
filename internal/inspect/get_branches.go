package inspect

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// overrides returns the query's --desired-ref and --observed-ref, each only if the query reads that branch.
func (g *getter) overrides() resource.RefOverrides {
	var o resource.RefOverrides
	if g.ReadsDesired() {
		o.Desired = g.DesiredRef
	}
	if g.ReadsObserved() {
		o.Observed = g.ObservedRef
	}
	return o
}

// fetch reads all refs of all environments at once.
func (g *getter) fetch(ctx context.Context) error {
	var refs []string
	for _, t := range g.targets {
		if g.ReadsDesired() {
			refs = append(refs, t.Refs.Desired)
		}
		if g.ReadsObserved() {
			refs = append(refs, t.Refs.Observed)
		}
	}
	var err error
	g.heads, err = g.reader.Environments.Heads(ctx, refs...)
	return err
}

// scan reads the documents on the desired and observed branches of one environment. It returns nil if the query needs neither branch.
func (g *getter) scan(ctx context.Context, t *environment.Scope) (*observed.Scan, error) {
	if !g.ReadsDesired() && !g.ReadsObserved() {
		return nil, nil
	}
	desired, err := g.plane(ctx, t, g.ReadsDesired(), t.Refs.Desired, g.DesiredRef != "", g.DesiredRevision)
	if err != nil {
		return nil, err
	}
	seen, err := g.plane(ctx, t, g.ReadsObserved(), t.Refs.Observed, g.ObservedRef != "", g.ObservedRevision)
	if err != nil {
		return nil, err
	}
	scan := observed.NewScan(desired, seen)
	if !g.ReadsObserved() || g.ObservedRevision != "" || g.DesiredRevision != "" {
		return scan, nil
	}
	s := &environment.Scope{Target: t.Target, Project: g.project}
	scan.State, err = g.reader.Environments.CheckInputs(ctx, s, scan.State, g.heads[t.Refs.Desired])
	return scan, err
}

// plane returns one branch of an environment at its head, or at revision if that is set. If read is false, the query does not need the
// branch, and the result is empty. named reports that the user gave the ref with a flag. A missing branch is an error if the user gave
// its ref or a revision, and otherwise counts as empty.
func (g *getter) plane(ctx context.Context, t *environment.Scope, read bool, ref string, named bool, revision string) (observed.Plane, error) {
	snapshot := g.heads[ref]
	// Offline, a missing branch may exist on the remote, which is an error. But if the clone has the desired branch, it is assumed
	// to lack the observed one only because nothing has been deployed yet.
	notFetched := g.reader.Environments.NotFetched(ref, snapshot)
	if ref == t.Refs.Observed && g.heads[t.Refs.Desired] != nil && !named {
		notFetched = nil
	}
	switch {
	case !read:
		return observed.PlaneOf(ref, nil), nil
	case notFetched != nil:
		return observed.Plane{}, notFetched
	case snapshot == nil && (named || revision != ""):
		return observed.Plane{}, &environment.MissingRefError{Ref: ref}
	case revision != "":
		full, err := g.reader.Environments.Store.ResolveIn(ctx, snapshot.Revision(), revision)
		if err != nil {
			return observed.Plane{}, fmt.Errorf("%s: %w", ref, err)
		}
		if full != snapshot.Revision() {
			if snapshot, err = g.reader.Environments.Store.SourceSnapshot(ctx, full); err != nil {
				return observed.Plane{}, err
			}
		}
	}
	return observed.PlaneOf(ref, snapshot), nil
}
