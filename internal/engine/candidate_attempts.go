package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deletion tries the mark of each root that the candidate marks.
func (r *remaking) deletion(ctx context.Context) (string, error) {
	after, err := observed.Load(observed.Plane{Revision: r.head.Revision(), Tree: r.head},
		observed.Plane{Tree: gitstate.EmptySnapshot()}, r.planes.Cache)
	if err != nil {
		return "", err
	}
	var requests []DeleteRequest
	for _, name := range r.changed {
		now, was := after.Unit(name), r.planes.State.Unit(name)
		if now != nil && was != nil && now.Metadata.Deletion != nil && was.Metadata.Deletion == nil {
			requests = append(requests, DeleteRequest{Name: name, UID: now.Metadata.UID})
		}
	}
	roots, err := r.planes.State.Roots()
	if err != nil {
		return "", err
	}
	for _, root := range roots {
		if blob, ok := r.head.Blob(root.Path); ok && root.Metadata.Deletion == nil &&
			(root.Kind == "Stack" || root.Kind == "StackTemplate") {
			if old, _ := r.planes.Desired.Blob(root.Path); old != blob {
				requests = append(requests, DeleteRequest{Kind: root.Kind, Name: root.Metadata.Name, UID: root.Metadata.UID})
			}
		}
	}
	for _, request := range requests {
		edits, _, err := markEdits(r.planes, request)
		if err != nil {
			if err := r.missed(ctx, "delete", err); err != nil {
				return "", err
			}
			continue
		}
		if ok, err := r.gives(ctx, edits); err != nil || ok {
			return "the deletion of " + request.Name, err
		}
	}
	return "", nil
}

// opaque tries what can be done with each opaque cleanup root: to mark, to recover and to resolve it.
func (r *remaking) opaque(ctx context.Context) (string, error) {
	for _, name := range r.planes.State.OpaqueRoots() {
		file, err := resource.Representation(resource.CleanupPath+"/"+name,
			func(path string) bool { return r.planes.Desired.BlobID(path) != "" })
		if err != nil || file == "" {
			return "", err
		}
		if r.head.BlobID(file) == r.planes.Desired.BlobID(file) {
			continue
		}
		attempts, err := r.opaqueAttempts(ctx, name, file)
		if err != nil {
			return "", err
		}
		for what, edits := range attempts {
			blocks, err := deletion.WithoutBlock(r.planes.Desired, name)
			if err != nil {
				return "", err
			}
			if what == "deletion" {
				blocks = nil // it keeps them
			}
			if ok, err := r.gives(ctx, append(edits, blocks...)); err != nil || ok {
				return "the " + what + " of the opaque cleanup root " + name, err
			}
		}
	}
	return "", nil
}

// opaqueAttempts are the edits of each operation on an opaque cleanup root that is possible now: one whose document can be
// read is recovered, any other is resolved once it is marked.
func (r *remaking) opaqueAttempts(ctx context.Context, name, file string) (map[string][]gitstate.Edit, error) {
	data, err := r.planes.Desired.ReadFile(file)
	if err != nil {
		return nil, err
	}
	root, err := resource.DecodeOpaqueRoot(file, data)
	if err != nil {
		return nil, err
	}
	out := map[string][]gitstate.Edit{}
	u, unreadable := resource.UnitFromNode(file, root.Payload)
	switch marked := root.Metadata.Deletion != nil; {
	case unreadable == nil:
		kind, err := r.engine.authoredKind(ctx, r.scope, r.heads[r.engine.store.DefaultBranch()], name)
		if err != nil {
			if err := r.missed(ctx, "recover-opaque-unit", err); err != nil {
				return nil, err
			}
		}
		if out["recovery"], err = recoveredEdits(root, file, u, kind == u.Kind); err != nil {
			return nil, err
		}
	case marked:
		if out["resolution"], err = resolvedEdits(root, file, name); err != nil {
			return nil, err
		}
	}
	if root.Metadata.Deletion == nil {
		if out["deletion"], _, err = markOpaque(r.planes, DeleteRequest{Name: name, UID: root.Metadata.UID}); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// promotion tries the promotion that the candidate records.
func (r *remaking) promotion(ctx context.Context) (string, error) {
	file, _, err := promotion.File(r.head)
	if err != nil || file == "" {
		return "", err
	}
	data, err := r.head.ReadFile(file)
	if err != nil {
		return "", err
	}
	recorded, err := resource.DecodePromotion(file, data)
	if err != nil {
		return "", err
	}
	t, err := r.engine.openPromotionTarget(ctx,
		PromoteRequest{From: recorded.Environment, To: r.scope.Environment, SpecificationRevision: recorded.SpecificationRevision})
	if err == nil {
		t.source, err = r.engine.recordedSource(ctx, t, recorded)
	}
	if err != nil {
		return "", r.missed(ctx, "promote", err)
	}
	if !slices.Contains(t.scope.Configuration.AllowedSources, recorded.Environment) {
		return "", r.missed(ctx, "promote", fmt.Errorf("%s may not be promoted from %s", r.scope.Environment, recorded.Environment))
	}
	purpose, err := t.purpose()
	if err != nil {
		return "", err
	}
	ok, err := r.builds(ctx, t.scope, t.revision, purpose)
	if err != nil || !ok {
		return "", err
	}
	return "the promotion of " + recorded.Environment + " to " + r.scope.Environment, nil
}

// recordedSource opens the source of a promotion as it was pinned. Both commits must be on the source's branches, and the one must
// prove the other.
func (e *Engine) recordedSource(ctx context.Context, t *promotionTarget, recorded *resource.Promotion) (*promotion.Source, error) {
	if recorded.DesiredRef != t.fromRefs.Desired || recorded.ObservedRef != t.fromRefs.Observed {
		return nil, fmt.Errorf("the recorded branches are not those of %s", recorded.Environment)
	}
	opened, err := e.promotions().Open(ctx, recorded)
	if err != nil {
		return nil, err
	}
	if opened.Lapsed != "" {
		return nil, errors.New(opened.Lapsed)
	}
	s := &promotion.Source{Environment: t.from, Refs: t.fromRefs, Observed: gitstate.EmptySnapshot()}
	if s.Desired, err = e.store.SourceSnapshot(ctx, recorded.DesiredRevision); err != nil {
		return nil, err
	}
	if recorded.ObservedRevision != "" {
		if s.Observed, err = e.store.SourceSnapshot(ctx, recorded.ObservedRevision); err != nil {
			return nil, err
		}
	}
	faults, err := s.Faults(s.Observed, observed.NewCache())
	if err == nil && len(faults) > 0 {
		err = &promotion.UncleanError{Environment: t.from.Name, Revision: recorded.DesiredRevision, Units: faults}
	}
	return s, err
}

// progress tries what the desired Stacks come to without documents, as the evidence is now.
func (r *remaking) progress(ctx context.Context) (string, error) {
	for _, partition := range append([]string{""}, r.partitions()...) {
		a, err := r.engine.newDurable(r.scope, r.planes, ApplyRequest{Target: r.scope.Target, Partition: partition})
		if a == nil || err != nil {
			return "", err
		}
		candidate, err := a.build(ctx, r.planes)
		if err != nil {
			return "", r.missed(ctx, "progress of Stacks", err)
		}
		if ok, err := r.gives(ctx, candidate.Edits()); err != nil || ok {
			return "the progress of its Stacks", err
		}
	}
	return "", nil
}

// acquired are the StackTemplates of the candidate by name, with the commits that they were taken from.
func (r *remaking) acquired() map[string]*observed.Root {
	after, err := observed.Load(observed.Plane{Revision: r.head.Revision(), Tree: r.head},
		observed.Plane{Tree: gitstate.EmptySnapshot()}, r.planes.Cache)
	if err != nil {
		return nil
	}
	roots, err := after.Roots()
	if err != nil {
		return nil
	}
	out := map[string]*observed.Root{}
	for _, root := range roots {
		if root.Kind == "StackTemplate" {
			out[root.Name] = root
		}
	}
	return out
}
