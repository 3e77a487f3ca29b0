// Package edits finds the Units that a commit has edited since an earlier one, such as the base of its pull request. It compares authored
// documents and their files, and knows nothing of plans.
package edits

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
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
