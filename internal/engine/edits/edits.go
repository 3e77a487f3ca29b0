// Package edits finds the Units that a commit has edited since an earlier one, such as the base of its pull request. It compares authored
// documents and their files, and knows nothing of plans.
package edits

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Set has the direct changes that a commit makes to the Units of an environment.
type Set struct {
	Units map[string]inputs.Edit
	// Base has the documents that the commit started from. It is nil if they are unknown, or if no converge would deploy them.
	Base *apply.Applier
	Fork Fork
}

// All returns the Set in which each of some Units has an edit of its own.
func All(units []string) Set {
	all := map[string]inputs.Edit{}
	for _, name := range units {
		all[name] = inputs.OwnEdit
	}
	return Set{Units: all}
}

// Own returns the Units that have edits of their own.
func (s Set) Own() map[string]bool {
	own := map[string]bool{}
	for name, edit := range s.Units {
		own[name] = edit == inputs.OwnEdit
	}
	return own
}

// Removes reports whether the commit of head has removed the document of a Unit, or of its Stack.
func (s Set) Removes(head *apply.Applier, unit string) bool {
	return !head.Documents().Defines(unit) && (s.Base == nil || s.Base.Documents().Defines(unit))
}

// Since returns the Units that the commits after base have edited for a converge, sorted. It returns nil if that is unknown, or if the
// converge does not deploy those documents.
func Since(ctx context.Context, op *apply.Operation, request apply.Request, base string) ([]string, error) {
	s, err := op.Environments.Open(ctx, request.Target)
	if err != nil {
		return nil, err
	}
	request.Deploys = true
	a, view, err := op.Read(ctx, s, request)
	if err != nil || a.Documents().FromDesiredState {
		return nil, err
	}
	r := Reader{Apply: op, View: view, Request: request}
	head, err := r.Head(ctx)
	if err != nil {
		return nil, err
	}
	edited, known := r.compare(ctx, head, base)
	if !known {
		return nil, ctx.Err()
	}
	names := []string{}
	for name, edit := range edited.Units {
		if edit != inputs.Unedited {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// A Reader reads the authored documents of one environment at several commits, and compares them.
type Reader struct {
	Apply *apply.Operation
	View  *environment.View
	// Request selects the documents. Its SourceRevision is the head.
	Request apply.Request
	// Branch is the branch that the head goes into, or "" for the source branch.
	Branch string
	// Unmerged is set if the head is known to be that of a pull request.
	Unmerged bool
}

// Head returns the Applier for the documents of the head.
func (r Reader) Head(ctx context.Context) (*apply.Applier, error) {
	return r.read(ctx, r.View.Scope, r.Request.SourceRevision)
}

// At returns the Applier for the documents of a commit, under that commit's own configuration. Beside an error in a Stack, it still
// returns the Applier.
func (r Reader) At(ctx context.Context, revision string) (*apply.Applier, error) {
	target := r.View.Target
	target.Revision = revision
	scope, err := r.Apply.Environments.Open(ctx, target)
	if err != nil {
		return nil, err
	}
	return r.read(ctx, scope, revision)
}

// read reads the documents of a commit as a promotion would, and expands their Stacks.
func (r Reader) read(ctx context.Context, s *environment.Scope, revision string) (*apply.Applier, error) {
	request := r.Request
	request.Authored = request.Authored || len(request.Files) == 0
	request.Default = false
	request.Deploys = true
	request.NextPromotion = true
	request.SourceRevision = revision
	documents, err := r.Apply.Builder.Read(ctx, s, request)
	if err != nil {
		return nil, err
	}
	a := r.Apply.New(s, request, documents, apply.DocumentsPurpose(s.Environment, documents, request.Partition))
	_, err = a.Expand(ctx, r.View)
	return a, err
}

// Of returns the edits in the commit of head since it left its base branch. All known Units count as edited for a commit of that
// branch, for one whose base has no valid documents, and for one that changes how documents are released.
func (r Reader) Of(ctx context.Context, head *apply.Applier, known []string) (Set, error) {
	f, err := r.Fork(ctx, head.Documents().Revision)
	if err != nil {
		return Set{}, err
	}
	all := Set{Units: All(known).Units, Fork: f}
	if f.Point == "" || f.Point == head.Documents().Revision {
		return all, nil
	}
	edited, compared := r.compare(ctx, head, f.Point)
	if !compared {
		return all, ctx.Err()
	}
	edited.Fork = f
	return edited, nil
}

// OnBranch returns the edits that the base branch has got since a fork. If they cannot be compared, all known Units count as edited.
func (r Reader) OnBranch(ctx context.Context, f Fork, known []string) map[string]inputs.Edit {
	if f.Point == "" {
		return All(known).Units
	}
	before, beforeErr := r.At(ctx, f.Point)
	now, nowErr := r.At(ctx, f.Head)
	if beforeErr != nil || nowErr != nil {
		return All(known).Units
	}
	return now.Expansion().Edited(ctx, before.Expansion())
}

// compare compares the documents of head with those of an earlier commit. It returns false if those are invalid, or were released in
// another way.
func (r Reader) compare(ctx context.Context, head *apply.Applier, base string) (Set, bool) {
	before, err := r.At(ctx, base)
	if err != nil || endsPromotions(before.Scope.Configuration, r.View.Configuration) {
		return Set{}, false
	}
	return Set{Units: head.Expansion().Edited(ctx, before.Expansion()), Base: before}, true
}

// endsPromotions reports whether an edit of the Environment may release the documents that were waiting for a promotion.
func endsPromotions(before, after *resource.Environment) bool {
	if len(before.AllowedSources) == 0 {
		return false
	}
	return len(after.AllowedSources) == 0 || before.Policy.ChangesBy != after.Policy.ChangesBy || before.Policy.Promote != after.Policy.Promote
}
