package apply

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Select applies --unit and --stack to the Applier. It drops the other documents, so that a release of one service changes no other. It
// also limits --lift-hold to the selected Units.
func (a *Applier) Select(ctx context.Context, view *environment.View, selection workset.Selection) error {
	if !selection.ByName() {
		return nil
	}
	selection = selection.In(view)
	a.byName = true
	lifts := a.Builder.Request.LiftHold && len(view.Holds) > 0
	hasDocuments := !a.Documents().FromDesiredState
	if !lifts && !hasDocuments {
		return nil
	}
	all, err := a.Expand(ctx, view)
	if err != nil {
		return err
	}
	set := workset.Set{Selection: selection, State: view.State, Documents: all}
	if err := set.CheckUnits(view.Scope); err != nil {
		return err
	}
	a.liftable = set.Graph().Lift(set.Targets(), set.Covered())
	a.guards.Select(a.liftable)
	if !hasDocuments {
		return nil
	}
	a.selected = set.Covered()
	for _, note := range addedNotes(set) {
		a.log.added = append(a.log.added, a.op.Report.Problem(report.Notice, note))
	}
	a.use(all.Restrict(a.selected))
	// The expansion fails if a selected template has new parameters, which its unselected Stacks on the desired branch do not
	// fit. Those Stacks have to change with the template, so their documents are put back.
	if selected, err := a.Expand(ctx, view); err != nil {
		isUnaffected := func(s desired.StackInput) bool { return !hasTemplateOf(selected, s) }
		a.use(selected.WithStacks(slices.DeleteFunc(slices.Clone(all.Stacks), isUnaffected)))
	}
	return nil
}

// use makes the Applier build other documents from now on.
func (a *Applier) use(documents *builder.Documents) {
	a.Builder = a.Builder.With(documents)
	a.built = builder.Result{Expansion: a.Builder.Unexpanded(), Excluded: a.built.Excluded}
}

// SelectsByName reports whether Select was given Units or Stacks.
func (a *Applier) SelectsByName() bool { return a.byName }

// addedNotes lists the producers that a selection adds, apart from those that it always brings.
func addedNotes(set workset.Set) (notes []report.Note) {
	named := set.Graph().Line(set.Targets())
	for _, added := range set.Selected().Added {
		if !slices.Contains(named, added.Unit) {
			notes = append(notes, report.Explain("`%s` is deployed too", added.Unit).Quoting(added.Why()).Note("INCLUDES"))
		}
	}
	return notes
}

// hasTemplateOf reports whether the documents include the template of a Stack.
func hasTemplateOf(documents *builder.Documents, s desired.StackInput) bool {
	return slices.ContainsFunc(documents.Templates, func(t desired.TemplateInput) bool { return t.Name == s.TemplateName() })
}

// onlySelected is the guard that refuses a pull request which edits unselected Units. That happens if the change to a
// selected Stack or its template adds or removes a Unit. Renames and new values of references are allowed. Without
// a change gate, it protects only other services.
func (a *Applier) onlySelected(_ context.Context, view *environment.View, built builder.Result) error {
	c := built.Candidate
	if a.selected == nil || c == nil {
		return nil
	}
	moves := c.Moves()
	changed := c.ChangedUnits()
	for _, d := range c.Waiting() {
		if isNew := d.Disposition == desired.Omitted && view.State.Blocks[d.Unit] == ""; isNew {
			changed = append(changed, d.Unit)
		}
	}
	others := slices.DeleteFunc(changed, func(name string) bool {
		_, selected := slices.BinarySearch(a.selected, name)
		sharesStack := func(unit string) bool { return resource.StackOf(unit) == resource.StackOf(name) }
		inSelectedStack := slices.ContainsFunc(a.selected, sharesStack)
		if a.LeavesOut(name) || (inSelectedStack && !view.Gated()) {
			return true
		}
		return selected || moves[name] != "" || onlyReferencesChange(view, c, name)
	})
	if len(others) == 0 {
		return nil
	}
	verb := "deploy"
	if view.Gated() {
		verb = "propose"
	}
	return &SelectionError{verb: verb, selected: a.selected, others: others}
}

// A SelectionError reports that the selected Units cannot be published without others. They can still be planned.
type SelectionError struct {
	verb             string
	selected, others []string
}

func (e *SelectionError) Error() string {
	return fmt.Sprintf("cannot %s %s alone: the change to the Stack or its template also changes %s; select those Units too",
		e.verb, wording.Some(e.selected, 5), wording.Some(e.others, 10))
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
