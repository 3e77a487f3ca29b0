package deletion

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deleteKeepingResources stops managing a Unit, or a Stack and its Units. One commit replaces the documents by tombstones, so no
// run ever sees a deletion mark and no driver runs. Consumers keep their values until they are applied again. A dry run returns the change
// instead.
func (op *Operation) deleteKeepingResources(ctx context.Context, view *environment.View, r Request) (publish.Result, *publish.Change, error) {
	if r.Kind == "StackTemplate" {
		return publish.Result{}, nil, &operation.UsageError{Message: remedy.KeepResourcesFlag + " is for Units and Stacks; a StackTemplate has no resources"}
	}
	if err := view.RequireLiveDesired(); err != nil {
		return publish.Result{}, nil, err
	}
	var units []*observed.Unit
	build := func(view *environment.View) (c *publish.Change, err error) {
		c = &publish.Change{Operation: publish.Orphan, Context: r.identity().With("keepResources", document.NewBool(true)),
			Message: "Let go of " + cmp.Or(r.Kind, "Unit") + " " + r.Name + " and keep its resources"}
		if units, c.Edits, err = OrphanEdits(view, r); err != nil {
			return nil, err
		}
		for _, u := range units {
			c.Units = append(c.Units, u.Name)
		}
		return c, op.checkNotPruned(ctx, view, units)
	}
	if r.Dry {
		c, err := build(view)
		if err != nil {
			return publish.Result{}, nil, err
		}
		op.Report.Emit(report.Notef("DRY", "%s would be removed from %s; its resources would be kept", r.Name, view.Refs.Desired))
		return publish.Result{View: view}, c, nil
	}
	desiredRevision := view.Desired.Revision()
	before := view.State
	done, err := op.Apply.PublishChange(ctx, view, build)
	if err != nil || view.Gated() {
		return done, nil, err
	}
	for _, u := range units {
		evidence := &records.TeardownEvidence{
			Name: u.Metadata.Name, QualifiedName: u.Name, UID: u.Metadata.UID, DeletionGeneration: finalizer.Generation(u.Metadata),
			DesiredRevision: desiredRevision, EffectLeaseRef: view.LeaseRef(),
			Details: document.NewMap(document.NewField("resourcesKept", document.NewBool(true))),
		}
		if err := op.Runner.RecordTeardown(ctx, view.Scope, evidence, before.Predecessors(u.Name)); err != nil {
			return done, nil, fmt.Errorf("%s is gone from %s, but its Receipt is still on %s, which does no harm: %w", u.Name,
				view.Refs.Desired, view.Refs.Observed, err)
		}
	}
	return done, nil, nil
}

// OrphanEdits returns the Units of a request, and the edits that replace them and their Stack, marked or not, with tombstones.
func OrphanEdits(view *environment.View, r Request) (units []*observed.Unit, edits []gitstate.Edit, err error) {
	blocked := []string{r.Name}
	switch {
	case r.Kind == "Stack":
		root, err := requestedRoot(view, r)
		if err != nil {
			return nil, nil, err
		}
		if edits, err = finalizer.ReleaseRoot(root); err != nil {
			return nil, nil, err
		}
		units = finalizer.Members(view.State, root)
		blocked = slices.DeleteFunc(view.State.Blocks.Units(), func(name string) bool { return resource.StackOf(name) != r.Name })
	case LeavesStack(view.State, r):
		u := view.State.Unit(r.Name)
		if edits, err = finalizer.Cascade(view.Desired, view.State, u); err != nil {
			return nil, nil, err
		}
		units = []*observed.Unit{u}
	default:
		u, err := deletable(view, r)
		if err != nil {
			return nil, nil, err
		}
		units = []*observed.Unit{u}
	}
	for _, u := range units {
		own, err := finalizer.Release(view.State, u, view.LeaseRef())
		if err != nil {
			return nil, nil, err
		}
		edits = append(edits, own...)
	}
	blocks, err := finalizer.WithoutBlock(view.Desired, blocked...)
	return units, append(edits, blocks...), err
}

// LeavesStack reports whether a request names a Unit of a Stack that is marked for deletion already. Only then can it leave
// apart from the Stack, because the Stack would declare any other Unit again.
func LeavesStack(state *observed.State, r Request) bool {
	u := state.Unit(r.Name)
	if u == nil || u.Metadata.UID != r.UID {
		return false
	}
	return u.Metadata.Owner != nil && u.Metadata.Deletion != nil
}
