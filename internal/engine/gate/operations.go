package gate

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/remove"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deletion tries the mark of each root that the candidate marks.
func (r *replay) deletion(ctx context.Context) (string, error) {
	after, err := observed.Load(observed.Plane{Revision: r.head.Revision(), Tree: r.head},
		observed.Plane{Tree: gitstate.EmptySnapshot()}, r.view.Cache)
	if err != nil {
		return "", err
	}
	var requests []remove.Request
	for _, name := range r.changed {
		now, was := after.Unit(name), r.view.State.Unit(name)
		if now != nil && was != nil && now.Metadata.Deletion != nil && was.Metadata.Deletion == nil {
			requests = append(requests, remove.Request{Name: name, UID: now.Metadata.UID})
		}
	}
	roots, err := r.view.State.Roots()
	if err != nil {
		return "", err
	}
	for _, root := range roots {
		if blob, ok := r.head.Blob(root.Path); ok && root.Metadata.Deletion == nil &&
			(root.Kind == "Stack" || root.Kind == "StackTemplate") {
			if old, _ := r.view.Desired.Blob(root.Path); old != blob {
				requests = append(requests, remove.Request{Kind: root.Kind, Name: root.Metadata.Name, UID: root.Metadata.UID})
			}
		}
	}
	for _, request := range requests {
		edits, _, err := remove.MarkEdits(r.view, request)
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
func (r *replay) opaque(ctx context.Context) (string, error) {
	for _, name := range r.view.State.OpaqueRoots() {
		file, err := resource.Representation(resource.CleanupPath+"/"+name,
			func(path string) bool { return r.view.Desired.BlobID(path) != "" })
		if err != nil || file == "" {
			return "", err
		}
		if r.head.BlobID(file) == r.view.Desired.BlobID(file) {
			continue
		}
		attempts, err := r.opaqueAttempts(ctx, name, file)
		if err != nil {
			return "", err
		}
		for what, edits := range attempts {
			blocks, err := deletion.WithoutBlock(r.view.Desired, name)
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
func (r *replay) opaqueAttempts(ctx context.Context, name, file string) (map[string][]gitstate.Edit, error) {
	data, err := r.view.Desired.ReadFile(file)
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
		kind, err := remove.AuthoredKind(ctx, r.svc.Environments, r.scope, r.heads[r.svc.Environments.Store.DefaultBranch()], name)
		if err != nil {
			if err := r.missed(ctx, "recover-opaque-unit", err); err != nil {
				return nil, err
			}
		}
		if out["recovery"], err = remove.RecoveredEdits(root, file, u, kind == u.Kind); err != nil {
			return nil, err
		}
	case marked:
		if out["resolution"], err = remove.ResolvedEdits(root, file, name); err != nil {
			return nil, err
		}
	}
	if root.Metadata.Deletion == nil {
		if out["deletion"], _, err = remove.MarkOpaque(r.view, remove.Request{Name: name, UID: root.Metadata.UID}); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// promotion tries the promotion that the candidate records.
func (r *replay) promotion(ctx context.Context) (string, error) {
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
	scope, purpose, err := r.svc.Promote.Recorded(ctx, r.scope.Environment, recorded)
	if err != nil {
		return "", r.missed(ctx, "promote", err)
	}
	ok, err := r.builds(ctx, scope, recorded.SpecificationRevision, purpose)
	if err != nil || !ok {
		return "", err
	}
	return "the promotion of " + recorded.Environment + " to " + r.scope.Environment, nil
}

// progress tries what the desired Stacks come to without documents, as the evidence is now.
func (r *replay) progress(ctx context.Context) (string, error) {
	for _, partition := range append([]string{""}, r.partitions()...) {
		a, err := r.svc.Apply.StacksOnly(r.scope, r.view, apply.Request{Target: r.scope.Target, Partition: partition})
		if a == nil || err != nil {
			return "", err
		}
		candidate, err := a.Candidate(ctx, r.view)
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
func (r *replay) acquired() map[string]*observed.Root {
	after, err := observed.Load(observed.Plane{Revision: r.head.Revision(), Tree: r.head},
		observed.Plane{Tree: gitstate.EmptySnapshot()}, r.view.Cache)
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
