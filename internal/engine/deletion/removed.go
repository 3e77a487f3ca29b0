package deletion

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// deleteRemoved implements `delete removed`. In one commit, it marks every desired Unit and Stack that has no document at
// HEAD. The plan of the pull request that removed a document lists the same resources, so their teardown has been reviewed
// there. A dry run returns the change instead.
func (op *Operation) deleteRemoved(ctx context.Context, view *environment.View, dry bool) (publish.Result, *publish.Change, error) {
	documents, err := op.readHead(ctx, view)
	if err != nil {
		return publish.Result{}, nil, err
	}
	build := func(view *environment.View) (*publish.Change, error) { return op.removalChange(ctx, view, documents) }
	c, err := build(view)
	switch {
	case err != nil:
		return publish.Result{}, nil, err
	case len(c.Edits) == 0:
		op.Report.Emit(report.Notef("SKIP", "every Unit of %s has a document at HEAD, is being renamed, belongs to a partition or is marked already",
			view.Environment))
		return publish.Result{View: view}, c, nil
	case !dry:
		done, err := op.Apply.PublishChange(ctx, view, build)
		return done, nil, err
	}
	if view, err = view.WithConsumers(ctx); err != nil {
		return publish.Result{}, nil, err
	}
	for _, name := range c.Units {
		staying := slices.DeleteFunc(finalizer.Blockers(view.State, name), func(consumer string) bool { return slices.Contains(c.Units, consumer) })
		op.Report.Emit(wouldMark(name, view.Refs.Desired, staying))
	}
	op.noteRetentions(view.State, c.Units)
	return publish.Result{View: view}, c, nil
}

// readHead returns the environment's documents at HEAD. It fetches the templates of other repositories, which may rename Units too.
func (op *Operation) readHead(ctx context.Context, view *environment.View) (*builder.Documents, error) {
	r := apply.Request{Target: view.Target, Authored: true, SourceRevision: "HEAD"}
	documents, err := op.Apply.Builder.Read(ctx, view.Scope, r)
	if err != nil {
		return nil, err
	}
	return op.Apply.Builder.New(view.Scope, r, documents, nil).FetchTemplates(ctx, view)
}

// removalChange returns the change that marks the Units and Stacks without a document for deletion. It has no edits
// if there are none.
func (op *Operation) removalChange(ctx context.Context, view *environment.View, documents *builder.Documents) (*publish.Change, error) {
	var requests []Request
	isAuthored := undeclared.AuthoredIn(op.Environments, documents, view.Scope, view.State)
	for _, name := range view.State.Names() {
		root, removed := undeclared.Unauthored(view.State, name, isAuthored)
		if r := (Request{Kind: root.Kind, Name: root.Name, UID: root.UID}); removed && !slices.Contains(requests, r) {
			requests = append(requests, r)
		}
	}
	edits, units, err := MarkAllEdits(view, requests)
	if err != nil || len(edits) == 0 {
		return &publish.Change{}, err
	}
	if err := guard.CheckRemovedAt(ctx, op.Environments.Store.History, view, documents.Revision, units); err != nil {
		return nil, err
	}
	identities := document.NewList()
	for _, r := range requests {
		if r.Kind == "Unit" {
			if err := op.checkMark(ctx, view, r); err != nil {
				return nil, err
			}
		}
		identities.Append(r.identity())
	}
	return &publish.Change{Operation: publish.Delete, Context: document.NewMap(document.NewField("removed", identities)),
		Message: publish.Mark("the resources without a document"), Edits: edits, Units: units}, nil
}

// MarkAllEdits is MarkEdits for several root resources.
func MarkAllEdits(view *environment.View, requests []Request) (edits []gitstate.Edit, units []string, err error) {
	for _, r := range requests {
		own, names, err := MarkEdits(view, r)
		if err != nil {
			return nil, nil, fmt.Errorf("mark %s %s: %w", cmp.Or(r.Kind, "Unit"), r.Name, err)
		}
		edits = append(edits, own...)
		units = append(units, names...)
	}
	return edits, units, nil
}
