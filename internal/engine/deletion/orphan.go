package deletion

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// deleteKeepingResources orphans a Unit, for example after a rename. One commit replaces the document by its tombstone, so no run
// ever sees a deletion mark and no driver runs. Consumers keep their values until they are applied again.
func (svc *Service) deleteKeepingResources(ctx context.Context, view *environment.View, r Request) (publish.Publication, error) {
	if r.Kind != "" && r.Kind != "Unit" {
		return publish.Publication{}, &operation.UsageError{Message: "--keep-resources is for Units; a " + r.Kind + " has no resources of its own"}
	}
	if err := view.RequireLiveDesired(); err != nil {
		return publish.Publication{}, err
	}
	var tombstone *resource.Tombstone
	build := func() (*publish.Change, error) {
		var edits []gitstate.Edit
		var err error
		if tombstone, edits, err = OrphanEdits(view, r); err != nil {
			return nil, err
		}
		return &publish.Change{
			Operation: publish.Orphan, Context: r.identity().With("keepResources", document.NewBool(true)),
			Message: "Let go of Unit " + r.Name + " and keep its resources", Edits: edits, Units: []string{r.Name},
		}, nil
	}
	if r.Dry {
		_, err := build()
		if err == nil {
			svc.Report.Emit(report.Notef("DRY", "%s would be removed from %s; its resources would be kept", r.Name, view.Refs.Desired))
		}
		return publish.Publication{}, err
	}
	desiredRevision := view.Desired.Revision()
	publication, err := svc.Apply.PublishChange(ctx, view, build)
	if err != nil || view.Configuration.ChangeGate == resource.PullRequestGate {
		return publication, err
	}
	evidence := &resource.TeardownEvidence{
		Name: r.Name, QualifiedName: r.Name, UID: r.UID, DeletionGeneration: tombstone.DeletionGeneration, DesiredRevision: desiredRevision,
		EffectLeaseRef: view.LeaseRef(), Details: document.NewMap(document.NewField("resourcesKept", document.NewBool(true))),
	}
	if err := svc.Runner.RecordTeardown(ctx, view.Scope, evidence); err != nil {
		return publication, fmt.Errorf("%s is gone from %s, but its Receipt is still on %s, which does no harm: %w", r.Name,
			view.Refs.Desired, view.Refs.Observed, err)
	}
	return publication, nil
}

// OrphanEdits returns the edits that replace a Unit, marked or not, with a tombstone.
func OrphanEdits(view *environment.View, r Request) (*resource.Tombstone, []gitstate.Edit, error) {
	u, err := deletable(view, r)
	if err != nil {
		return nil, nil, err
	}
	tombstone := &resource.Tombstone{GVK: u.GVK(), Name: u.Metadata.Name, QualifiedName: u.Name, UID: u.Metadata.UID, DeletionGeneration: 1,
		EffectLeaseRef: view.LeaseRef(), Partition: view.State.Roots.PartitionOf(u)}
	if u.Metadata.Deletion != nil {
		tombstone.DeletionGeneration = u.Metadata.Deletion.Generation
	}
	data, err := tombstone.Encode()
	blocks, blocksErr := teardown.WithoutBlock(view.Desired, u.Name)
	return tombstone, slices.Concat([]gitstate.Edit{
		{Path: u.Path, Delete: true},
		{Path: resource.MaterializedPath + "/" + u.Name, Delete: true},
		{Path: references.Path(u.Name), Delete: true},
		{Path: tombstone.Path(), Content: data},
	}, blocks), errors.Join(err, blocksErr)
}
