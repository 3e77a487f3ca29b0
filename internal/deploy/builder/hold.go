package builder

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A HeldError reports that documents were not applied because they would undo a rollback. It does not fail the run.
type HeldError struct {
	Ref     string
	Units   []string // that would change
	Hold    *holds.Hold
	Lifting bool // the run has --lift-hold, which does not cover this newer hold
}

func (e *HeldError) Error() string {
	text := fmt.Sprintf("%s stays as it is: the documents would change %s, and %s; to lift the hold: gitopsctr lift-hold --environment %s (the operation lift-hold)",
		e.Ref, wording.Some(e.Units, 5), e.Hold.Text(), e.Hold.Environment)
	if e.Lifting {
		return text + "; this run does not lift it, because the rollback happened after its start"
	}
	return text + ", or pass --lift-hold to apply in the same run"
}

// NotHeld refuses documents that would undo a rollback. Without documents, Build has left such changes out.
func (g *Guards) NotHeld(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if g.Lifts(view) || c == nil || g.documents.StacksOnly {
		return nil
	}
	if units := g.builder.undone(ctx, view, c); len(units) > 0 {
		return &HeldError{Ref: view.Refs.Desired, Units: units, Hold: view.Hold, Lifting: g.builder.Request.LiftHold}
	}
	return nil
}

// Lifts reports whether the request lifts the hold of a view. --lift-hold never covers a rollback made after the run started.
func (g *Guards) Lifts(view *environment.View) bool {
	if g.seen == nil {
		g.Observe(view)
	}
	first, now := g.firstHold, view.Hold
	return g.builder.Request.LiftHold && first != nil && now != nil && first.From == now.From && first.Target == now.Target
}

// buildFrozen builds without documents under a hold. Units whose rollback the Stacks would undo keep their documents. Held Units
// outside Stacks stop waiting, because the documents that made them wait are not applied, and take the new values of restored
// producers.
func (b *Builder) buildFrozen(ctx context.Context, view *environment.View, in desired.Input) (*desired.Candidate, error) {
	for _, name := range view.State.Names() {
		switch u := view.State.Unit(name); {
		case slices.Contains(in.Frozen, name):
		case b.undeclared(&in, u) && len(view.State.OutdatedInputs(name, observed.ResolveAgain)) > 0:
			freeze(&in, u)
		case b.stays(ctx, view, u):
			in.Frozen = append(in.Frozen, name)
		}
	}
	in.Frozen = append(in.Frozen, stalled(view)...)
	for {
		candidate, err := desired.Build(ctx, in)
		if err != nil {
			return nil, err
		}
		more := slices.DeleteFunc(b.undone(ctx, view, candidate), func(name string) bool { return slices.Contains(in.Frozen, name) })
		if len(more) == 0 {
			return candidate, nil
		}
		in.Frozen = append(in.Frozen, more...)
	}
}

// stays reports whether a rollback restored a producer of a Stack's Unit and left that Unit in place. The producer may no longer
// have the outputs that it reads.
func (b *Builder) stays(ctx context.Context, view *environment.View, u *observed.Unit) bool {
	return u.Metadata.Owner != nil && !view.Hold.Restores(u.Name) && view.State.Blocks[u.Name] == "" &&
		slices.ContainsFunc(u.Producers(), view.Hold.Restores) && b.reader.Environments.UnitAt(ctx, view.Hold.From, u.Name) != nil
}

// restoresConsumers reports whether a rollback covers both a Unit and one of its producers.
func restoresConsumers(view *environment.View) bool {
	return view.Hold != nil && slices.ContainsFunc(view.State.Names(), func(name string) bool {
		return view.Hold.Restores(name) && slices.ContainsFunc(view.State.Unit(name).Producers(), view.Hold.Restores)
	})
}

// stalled returns the held Units outside Stacks that a transition block keeps from running.
func stalled(view *environment.View) []string {
	if view.Hold == nil {
		return nil
	}
	return slices.DeleteFunc(view.Hold.Keeps(view.State.Blocks.Units()), func(name string) bool {
		u := view.State.Unit(name)
		return u == nil || u.Metadata.Owner != nil || u.Metadata.Deletion != nil
	})
}

// undone returns the held Units whose rollback a candidate would undo, sorted.
func (b *Builder) undone(ctx context.Context, view *environment.View, c *desired.Candidate) []string {
	if view.Hold == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(view.Hold.Units), func(name string) bool { return b.keepsRollback(ctx, view, c, name) })
}

// keepsRollback reports whether a candidate leaves a held Unit with the definition, source files and values that the rollback gave
// it. Only values from held producers may differ: their new outputs are a result of the rollback.
func (b *Builder) keepsRollback(ctx context.Context, view *environment.View, c *desired.Candidate, name string) bool {
	current, next := view.State.Unit(name), c.Unit(name)
	d, _ := c.Decision(name)
	switch {
	case current == nil || current.Metadata.Deletion != nil || d.Disposition == desired.Untouched || c.Keeps(current):
		return true
	case d.Disposition == desired.Marked:
		// Closing a preview is allowed, unless that deletion is the change that was rolled back.
		return b.Documents.Empty() && b.reader.Environments.UnitAt(ctx, view.Hold.From, name) != nil
	case d.Declaration == nil || !b.sameSource(ctx, d, current.Source()):
		return false
	case next == nil:
		return true // it waits; its values are compared when they are known
	}
	// An equal input hash proves that the references are the restored ones, and so does a restored Stack.
	proven, record := current.Source() != nil || b.Documents.StacksOnly, references.Read(view.State.Desired.Tree, name, current.Spec)
	return d.Declaration.EqualExcept(current.Spec.Without("source"), next.Spec.Without("source"), func(r *expression.Reference) bool {
		return (proven || record.Has(r)) && slices.Contains(current.Producers(), r.Unit) &&
			(r.Kind == expression.FromReceipt && view.Hold.Restores(r.Unit) || r.Kind == expression.FromArtifact && view.RolledBack(r.Unit))
	})
}

// sameSource reports whether a decision keeps the input hash, which covers the authored spec, and the external inputs. A source
// that cannot be read counts as different.
func (b *Builder) sameSource(ctx context.Context, d desired.Decision, current *resource.Source) bool {
	next := d.Source
	switch {
	case next == nil || current == nil:
		return next == current
	case next.InputHash != current.InputHash:
		return false
	case next.Revision == current.Revision:
		return true
	}
	return b.sameExternalInputs(ctx, d.Declaration, current.Revision, next.Revision)
}
