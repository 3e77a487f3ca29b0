package apply

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Select limits --lift-hold to the selected Units. It also limits the documents to them in three cases: behind a
// change gate, while a hold remains, and if the selection leaves out producers. A hotfix then releases nothing else.
// In other runs all documents are published, and the selection limits only the drivers.
func (a *Applier) Select(ctx context.Context, view *environment.View, selection workset.Selection) error {
	limitsDocuments := func() bool {
		held := len(view.Holds.After(a.Guards.Lift(view))) > 0
		if a.Documents.FromDesiredState {
			return false
		}
		return view.Gated() || held || selection.WithoutDependencies
	}
	lifts := a.Builder.Request.LiftHold && len(view.Holds) > 0
	if !selection.ByName() {
		return nil
	}
	if !lifts && !limitsDocuments() {
		return nil
	}
	if err := a.Builder.Expand(ctx, view); err != nil {
		return err
	}
	set := workset.Set{Selection: selection, State: view.State, Documents: a.Documents}
	if err := set.CheckUnits(view.Scope); err != nil {
		return err
	}
	a.Guards.Select(set.Covered())
	if !limitsDocuments() {
		return nil
	}
	a.selected = set.Covered()
	stacks := a.Documents.Stacks
	a.Builder.Restrict(a.selected)
	if a.Builder.Expand(ctx, view) != nil { // a template changed its parameters, so its other Stacks must change with it
		a.Documents.Stacks = slices.DeleteFunc(stacks, func(s desired.StackInput) bool {
			return !slices.ContainsFunc(a.Documents.Templates, func(t desired.TemplateInput) bool { return t.Name == s.Spec.Get("template").Str() })
		})
	}
	return nil
}

// onlySelected refuses a proposal that edits unselected Units. That happens if a Stack or its template gains or loses one.
func (a *Applier) onlySelected(_ context.Context, view *environment.View, c *desired.Candidate) error {
	if a.selected == nil || c == nil || !view.Gated() {
		return nil
	}
	moves := c.Moves()
	others := slices.DeleteFunc(c.ChangedUnits(), func(name string) bool {
		_, selected := slices.BinarySearch(a.selected, name)
		return selected || moves[name] != "" || onlyReferencesChange(view, c, name)
	})
	if len(others) == 0 {
		return nil
	}
	return &SelectionError{selected: a.selected, others: others}
}

// A SelectionError reports that the selected Units cannot be proposed without others. They can still be planned.
type SelectionError struct{ selected, others []string }

func (e *SelectionError) Error() string {
	return fmt.Sprintf("cannot propose %s alone: the change to the Stack or its template also changes %s; select those Units too",
		wording.Some(e.selected, 5), wording.Some(e.others, 10))
}

// onlyReferencesChange reports whether a candidate changes nothing of a Unit but the values of its references.
func onlyReferencesChange(view *environment.View, c *desired.Candidate, name string) bool {
	current, next := view.State.Unit(name), c.Unit(name)
	d, _ := c.Decision(name)
	if current == nil || next == nil || d.Declaration == nil {
		return false
	}
	sameUnit := current.Kind == next.Kind && current.Metadata.UID == next.Metadata.UID
	return sameUnit && d.Declaration.References().EqualExcept(current.Spec, next.Spec, func(*expression.Reference) bool { return true })
}
