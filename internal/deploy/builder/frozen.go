package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// buildFrozen builds a candidate without documents while a hold is in force. A frozen Unit keeps its desired document even if its
// Stack would change it, and takes only the values that its links allow (see origin.Link). The build is repeated until it changes no
// further frozen Unit.
func (b *Builder) buildFrozen(ctx context.Context, view *environment.View, in desired.Input) (*desired.Candidate, error) {
	for _, name := range view.State.Names() {
		switch u := view.State.Unit(name); {
		case slices.Contains(in.Frozen, name):
		case b.undeclared(&in, u) && len(view.State.OutdatedInputs(name, observed.ResolveAgain)) > 0:
			freeze(&in, u)
		case leftInPlace(ctx, view, u):
			in.Frozen = append(in.Frozen, name)
		}
	}
	in.Frozen = append(in.Frozen, stalled(view)...)
	for {
		candidate, err := desired.Build(ctx, in)
		if err != nil {
			return nil, err
		}
		more := slices.DeleteFunc(b.frozenChanges(ctx, view, candidate), func(name string) bool { return slices.Contains(in.Frozen, name) })
		if len(more) == 0 {
			return candidate, nil
		}
		in.Frozen = append(in.Frozen, more...)
	}
}

// leftInPlace reports whether a rollback restored a producer of a Stack's Unit, and left that Unit as it was.
func leftInPlace(ctx context.Context, view *environment.View, u *observed.Unit) bool {
	if u.Metadata.Owner == nil || view.State.Blocks[u.Name] != "" {
		return false
	}
	return slices.ContainsFunc(u.Producers(), func(producer string) bool { return view.Origins().LeftInPlace(ctx, u.Name, producer) })
}

// restoresConsumers reports whether rollbacks cover both a Unit and one of its producers.
func restoresConsumers(view *environment.View) bool {
	restored := func(name string) bool { return view.Origins().Hold(name).Restored() }
	return len(view.Holds) > 0 && slices.ContainsFunc(view.State.Names(), func(name string) bool {
		return restored(name) && slices.ContainsFunc(view.State.Unit(name).Producers(), restored)
	})
}

// stalled returns the frozen direct Units that wait for documents which their hold will not let in. A build without documents ends
// their wait.
func stalled(view *environment.View) []string {
	origins := view.Origins()
	var names []string
	for _, name := range view.State.Blocks.Units() {
		u := view.State.Unit(name)
		direct := u != nil && u.Metadata.Owner == nil && u.Metadata.Deletion == nil
		if direct && origins.Hold(name).Frozen() && !origins.Unfinished(name) {
			names = append(names, name)
		}
	}
	return names
}

// frozenChanges returns the frozen Units that a candidate would change or create, sorted.
func (b *Builder) frozenChanges(ctx context.Context, view *environment.View, c *desired.Candidate) []string {
	if len(view.Holds) == 0 {
		return nil
	}
	origins := view.Origins()
	changed := slices.DeleteFunc(origins.Frozen(), func(name string) bool { return b.keepsFrozen(ctx, view, c, name) })
	if b.Documents.FromDesiredState { // its new Units were published before
		return changed
	}
	for _, d := range c.Decisions {
		if view.State.Unit(d.Unit) == nil && len(origins.Hold(d.Unit).Manual) > 0 {
			changed = append(changed, d.Unit)
		}
	}
	slices.Sort(changed)
	return changed
}

// keepsFrozen reports whether a candidate leaves a frozen Unit with its definition, its files and its pinned values.
func (b *Builder) keepsFrozen(ctx context.Context, view *environment.View, c *desired.Candidate, name string) bool {
	origins, current := view.Origins(), view.State.Unit(name)
	d, _ := c.Decision(name)
	switch {
	case current.Metadata.Deletion != nil, d.Disposition == desired.Untouched, c.Keeps(current):
		return true
	case b.Documents.FromDesiredState && origins.Unfinished(name):
		return true
	case d.Disposition == desired.Marked:
		// Closing a preview is allowed after a rollback, unless that deletion is the change that was rolled back.
		return b.Documents.Empty() && len(origins.Hold(name).Manual) == 0 && origins.Predates(ctx, name)
	case d.Declaration == nil, !b.sameSource(ctx, d, current.Source()):
		return false
	}
	next := c.Unit(name)
	if next == nil {
		return true // it waits; its values are compared when they are known
	}
	// The references are known to be those of the current document if the input hash is equal, or if they come from a stored Stack.
	sameReferences := current.Source() != nil || b.Documents.FromDesiredState
	return d.Declaration.References().EqualExcept(current.Spec.Without("source"), next.Spec.Without("source"), func(r *expression.Reference) bool {
		known := sameReferences || origins.Recorded(current).Has(r)
		return known && reads(current, r.Unit) && origins.LinkOf(ctx, current, r) != origin.Pinned
	})
}

// reads reports whether a Unit was resolved from a producer of any environment.
func reads(u *observed.Unit, producer string) bool {
	return slices.Contains(u.Producers(), producer) || slices.Contains(u.ExternalProducers(), producer)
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
