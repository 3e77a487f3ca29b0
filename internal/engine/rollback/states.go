package rollback

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// states are the two desired states of a rollback: the present one and the target. Its methods compare them, and do not depend on the
// Units that the rollback selects.
type states struct {
	// head is the present desired commit, and target the one to restore.
	head, target *gitstate.Snapshot
	// current is the state at head. atTarget is the state at target, with the names that its Units had then.
	current, atTarget *observed.State
	translation
}

// openStates loads the target from the history of a view's desired branch.
func openStates(ctx context.Context, store *gitstate.Store, view *environment.View, revision string) (*states, error) {
	head, ref := view.Desired, view.Refs.Desired
	full, err := store.ResolveIn(ctx, head.Revision(), revision)
	if err != nil {
		return nil, fmt.Errorf("the revision to roll back to: %w; choose previous, a pushed tag or commit that %s ran, or a commit of %s",
			err, view.Environment, ref)
	}
	if full == head.Revision() {
		return nil, fmt.Errorf("%s is the present head of %s: there is nothing to roll back; choose an earlier commit",
			report.Abbreviate(full), ref)
	}
	target, err := store.SourceSnapshot(ctx, full)
	if err != nil {
		return nil, err
	}
	atTarget, err := observed.Load(observed.Plane{Ref: ref, Revision: full, Tree: target}, view.State.Observed, view.Cache)
	if err != nil {
		return nil, err
	}
	translated, err := translate(ctx, store, view, target, atTarget)
	if err != nil {
		return nil, err
	}
	return &states{head: head, target: target, current: view.State, atTarget: atTarget, translation: translated}, nil
}

// roots returns the current and the historic Stacks and StackTemplates.
func (s *states) roots() (now, then observed.RootIndex, err error) {
	if now, err = s.current.Roots.All(); err != nil {
		return now, nil, err
	}
	then, err = s.historic.Roots.All()
	return now, then, err
}

// liveStack returns a Stack of a state, or nil if there is none or it is being deleted.
func liveStack(state *observed.State, name string) *observed.Root {
	roots, _ := state.Roots.All() // the selection reports an unreadable root
	if root := roots.Stack(name); root != nil && root.Metadata.Deletion == nil {
		return root
	}
	return nil
}

// members returns the present Units of a Stack that are not being deleted, sorted.
func (s *states) members(stack string) []string {
	return slices.DeleteFunc(s.current.Members(stack), func(name string) bool { return s.current.Unit(name).Metadata.Deletion != nil })
}

// canReturn reports whether a rollback would bring a Unit back: it exists at the target, and has since left a Stack
// that still exists. Its deletion may still be pending.
func (s *states) canReturn(unit string) bool {
	stack := resource.StackOf(unit)
	if stack == "" || s.historic.Unit(unit) == nil || liveStack(s.current, stack) == nil {
		return false
	}
	return isGone(s.current.Unit(unit))
}

// isGone reports whether a Unit, which may be nil, is deleted or being deleted.
func isGone(u *observed.Unit) bool { return u == nil || u.Metadata.Deletion != nil }

// staysMarked reports whether a Unit is marked for deletion, and the rollback of some Units does not bring it back.
func (s *states) staysMarked(unit string, restored unitSet) bool {
	now := s.current.Unit(unit)
	if now == nil || now.Metadata.Deletion == nil {
		return false
	}
	return !s.canReturn(unit) || !restored.has(unit)
}

// returning returns the Units that have left a Stack since the target, sorted.
func (s *states) returning(stack string) []string {
	return slices.DeleteFunc(s.historic.Members(stack), func(name string) bool { return !s.canReturn(name) })
}

// joined returns the Units that have joined a Stack since the target, sorted.
func (s *states) joined(stack string) []string {
	return slices.DeleteFunc(s.members(stack), func(name string) bool { return s.historic.Unit(name) != nil })
}

// hasRegrouped reports whether the Stacks, the templates or the Units of Stacks are no longer those of the target.
func (s *states) hasRegrouped() (bool, error) {
	now, then, err := s.roots()
	if err != nil {
		return false, err
	}
	sameRoot := func(is, was *observed.Root) bool {
		return is.Metadata.UID == was.Metadata.UID && is.Metadata.Deletion == nil
	}
	if len(s.renames) > 0 || !maps.EqualFunc(now, then, sameRoot) {
		return true, nil
	}
	return slices.ContainsFunc(slices.Concat(s.current.Names(), s.historic.Names()), func(name string) bool {
		return resource.StackOf(name) != "" && !sameIncarnation(s.current.Unit(name), s.historic.Unit(name))
	}), nil
}

// sameIncarnation reports whether a Unit exists now and then with one UID, and is not being deleted.
func sameIncarnation(now, then *observed.Unit) bool {
	if now == nil || then == nil {
		return false
	}
	return now.Metadata.UID == then.Metadata.UID && now.Metadata.Deletion == nil
}

// changedTemplate returns the name of the template that a Stack had at the target, if it has changed since.
func (s *states) changedTemplate(stackName string) string {
	now, then, err := s.roots()
	if err != nil || then.Stack(stackName) == nil {
		return "" // chooseStacks reports both
	}
	name := then.Stack(stackName).TemplateName()
	is, was := now.Template(name), then.Template(name)
	if sameText(is, was) && document.Equal(is.SourceContext(), was.SourceContext()) {
		return ""
	}
	return name
}

// sharingChangedTemplate returns the other Stacks that use the template which a Stack had at the target, if it has changed since.
func (s *states) sharingChangedTemplate(stackName string) (others []string) {
	template := s.changedTemplate(stackName)
	if template == "" {
		return nil
	}
	stacks, _ := s.current.Roots.Stacks() // changedTemplate has read them
	for _, other := range stacks {
		if other.Name != stackName && other.TemplateName() == template {
			others = append(others, other.Name)
		}
	}
	return others
}

// sameText reports whether two versions of a StackTemplate exist and have the same content.
func sameText(is, was *observed.Root) bool {
	return is != nil && was != nil && document.Equal(is.Spec.Get("contentDigest"), was.Spec.Get("contentDigest"))
}

// metadataOf returns the identity of a restored Unit: its present one, or a new UID if it was finalized since.
func (s *states) metadataOf(name string) resource.Metadata {
	if now := s.current.Unit(name); now != nil {
		metadata := now.Metadata
		metadata.Deletion = nil // cancels the pending deletion of a Unit that returns to its Stack
		return metadata
	}
	then := s.historic.Unit(name)
	metadata := then.Metadata
	if metadata.Owner != nil {
		metadata.UID = s.current.Desired.OwnedUID(metadata.Owner, metadata.Name)
	} else if finalized := s.current.Desired.FinalizedUIDs(then.Kind, name); len(finalized) > 0 {
		metadata.UID = recreatedUID(then, finalized)
	}
	return metadata
}

// recreatedUID returns the UID of a Unit that is restored after it was finalized.
func recreatedUID(u *observed.Unit, finalized []string) string {
	p := resource.UnitProvenance{Kind: u.Kind, Name: u.Metadata.Name, Source: u.Source(), FinalizedUIDs: finalized}
	if p.Source != nil {
		p.SourceRevision = p.Source.Revision
	}
	return p.UID()
}
