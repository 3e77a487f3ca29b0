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
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// buildFrozen builds a candidate without documents while a hold is in force. A frozen Unit keeps its desired document even if its Stack
// would change it, and takes new values from a producer only where the hold allows that.
//
// desired.Resolve freezes only the Units that are listed in in.Frozen. So buildFrozen builds, adds the Units that the candidate must not
// change to that list, and builds again until it finds no more.
func (e Expansion) buildFrozen(ctx context.Context, view *environment.View, in desired.Input) (*desired.Candidate, error) {
	if in.Predictions.Planned != nil {
		e.followRestored(ctx, view, &in)
	}
	for _, name := range view.State.Names() {
		switch u := view.State.Unit(name); {
		case slices.Contains(in.Frozen, name):
			// It is a follower.
		case e.undeclared(&in, u) && len(view.State.OutdatedInputs(name, observed.ResolveAgain)) > 0:
			// A rollback restored it and its producer. It has no document here, but must take the producer's new values.
			freeze(&in, u)
		case leftInPlace(ctx, view, u):
			in.Frozen = append(in.Frozen, name)
		}
	}
	in.Frozen = append(in.Frozen, stalled(view)...)
	for {
		candidate, err := desired.Resolve(ctx, in)
		if err != nil {
			return nil, err
		}
		more := slices.Concat(e.frozenChanges(ctx, view, candidate, nil), wouldStall(view, candidate))
		more = slices.DeleteFunc(more, func(name string) bool { return slices.Contains(in.Frozen, name) })
		if len(more) == 0 {
			more = delayedRollbacks(view, candidate, in.Frozen)
			for _, name := range more {
				in.Follows[name] = liveReferences(ctx, view, view.State.Unit(name))
			}
		}
		if len(more) == 0 {
			return candidate, nil
		}
		in.Frozen = append(in.Frozen, more...)
	}
}

// followRestored lets a plan give restored Units the planned values of their restored producers. A deployment takes those values from
// the new Receipts instead, which a plan does not have.
func (e Expansion) followRestored(ctx context.Context, view *environment.View, in *desired.Input) {
	origins := view.Origins()
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if !origins.Hold(name).Restored() || u.Metadata.Deletion != nil {
			continue
		}
		restored := slices.DeleteFunc(slices.Clone(origins.Recorded(u)), func(ref *expression.Reference) bool {
			return origins.LinkOf(ctx, u, ref) != origin.Restored
		})
		if len(restored) == 0 {
			continue
		}
		if in.Follows == nil {
			in.Follows = map[string]references.Record{}
		}
		in.Follows[name] = append(in.Follows[name], restored...)
		if e.undeclared(in, u) && !slices.Contains(in.Frozen, name) {
			freeze(in, u)
		}
	}
}

// delayedRollbacks returns the restored Units, apart from the frozen ones, that a candidate lets wait for a producer which their rollback
// bypasses. They must keep their documents instead, or the failure of another service would stop the rollback.
func delayedRollbacks(view *environment.View, c *desired.Candidate, frozen []string) []string {
	origins := view.Origins()
	var names []string
	for _, d := range c.Waiting() {
		// A Unit that the rollback did not change is not held, so it may wait for the values of a later release.
		laterRelease := view.State.Blocks[d.Unit] != "" && !origins.Hold(d.Unit).RolledBack
		if laterRelease || view.State.Unit(d.Unit) == nil || slices.Contains(frozen, d.Unit) {
			continue
		}
		if slices.ContainsFunc(d.Waits, func(w *expression.Unavailable) bool { return origins.Bypasses(d.Unit, w.Producer) }) {
			names = append(names, d.Unit)
		}
	}
	return names
}

// leftInPlace reports whether u is a Unit of a Stack, does not wait, and was left as it was by the rollback of one of its producers. The
// restored producer may lack the outputs that u reads, so u must not be resolved again.
func leftInPlace(ctx context.Context, view *environment.View, u *observed.Unit) bool {
	if u.Metadata.Owner == nil || view.State.Blocks[u.Name] != "" {
		return false
	}
	return slices.ContainsFunc(u.Producers(), func(producer string) bool { return view.Origins().LeftInPlace(ctx, u.Name, producer) })
}

// stalled returns the direct Units that are frozen and still recorded as waiting for values. Their hold refuses the documents that would
// end the wait, so a build without documents ends it, and they keep their current documents. A Unit that may complete its change despite
// the hold is not stalled (see origin.Set.Unfinished).
func stalled(view *environment.View) []string {
	var names []string
	for _, name := range view.State.Blocks.Units() {
		if cannotWait(view, name) {
			names = append(names, name)
		}
	}
	return names
}

// wouldStall returns the Units that a candidate would leave stalled. The next build would end their wait, and the one after it would
// begin it again, without end.
func wouldStall(view *environment.View, c *desired.Candidate) []string {
	var names []string
	for _, d := range c.Waiting() {
		if cannotWait(view, d.Unit) {
			names = append(names, d.Unit)
		}
	}
	return names
}

// cannotWait reports whether a Unit is direct and frozen, and has no change to complete.
func cannotWait(view *environment.View, name string) bool {
	u := view.State.Unit(name)
	direct := u != nil && u.Metadata.Owner == nil && u.Metadata.Deletion == nil
	return direct && view.Origins().Hold(name).Frozen() && !view.Origins().Unfinished(name)
}

// frozenChanges returns the frozen Units that a candidate would change or create, sorted.
func (e Expansion) frozenChanges(ctx context.Context, view *environment.View, c *desired.Candidate, excluded selection.Exclusions) []string {
	if len(view.Holds) == 0 {
		return nil
	}
	origins := view.Origins()
	changed := slices.DeleteFunc(origins.Frozen(), func(name string) bool { return e.keepsFrozen(ctx, view, c, name) })
	if e.Documents.FromDesiredState { // it creates only Units whose declarations an earlier run has published
		return changed
	}
	for _, d := range c.Decisions {
		if view.State.Unit(d.Unit) == nil && len(origins.Hold(d.Unit).Manual) > 0 {
			changed = append(changed, d.Unit)
		}
	}
	slices.Sort(changed)
	return slices.DeleteFunc(changed, excluded.Has) // no document applies to those
}

// keepsFrozen reports whether a candidate leaves a frozen Unit with its definition, its files and its pinned values.
func (e Expansion) keepsFrozen(ctx context.Context, view *environment.View, c *desired.Candidate, name string) bool {
	origins, current := view.Origins(), view.State.Unit(name)
	d, _ := c.Decision(name)
	switch {
	case current.Metadata.Deletion != nil, d.Disposition == desired.Untouched, c.Keeps(current):
		return true
	case e.Documents.FromDesiredState && origins.Unfinished(name):
		return true
	case d.Disposition == desired.Marked:
		// Closing a preview is allowed after a rollback, unless that deletion is the change that was rolled back.
		return e.Documents.Empty() && len(origins.Hold(name).Manual) == 0 && origins.Predates(ctx, name)
	case d.Declaration == nil, !e.builder.sameSource(ctx, d, current.Source()):
		return false
	}
	next := c.Unit(name)
	if next == nil {
		return true // it waits; its values are compared when they are known
	}
	// The specs may differ only in fields that the Unit already reads from a producer, and whose values the hold does not pin.
	// The declaration has the same references as the current document if their input hashes are equal, as checked above for a Unit
	// with a source, or if it comes from a stored Stack. Otherwise the Unit's reference record must list the reference.
	sameReferences := current.Source() != nil || e.Documents.FromDesiredState
	mayChange := func(r *expression.Reference) bool {
		known := sameReferences || origins.Recorded(current).Has(r)
		return known && reads(current, r.Unit) && origins.LinkOf(ctx, current, r) != origin.Pinned
	}
	if slices.ContainsFunc(d.Assumed, func(w *expression.Unavailable) bool { return w.Reference.ReadsProducer() && !mayChange(w.Reference) }) {
		return false // a plan has only guessed the value
	}
	return d.Declaration.References().EqualExcept(current.Spec.Without("source"), next.Spec.Without("source"), mayChange)
}

// reads reports whether a Unit was resolved from a producer of any environment.
func reads(u *observed.Unit, producer string) bool {
	return slices.Contains(u.Producers(), producer) || slices.Contains(u.ExternalProducers(), producer)
}

// sameSource reports whether a decision leaves a Unit's definition and files as they are in current. It compares the input hash, which
// covers the authored spec and the selected files, and the external inputs, such as local modules. A source that cannot be read counts as
// different.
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
	return b.files.SameExternal(ctx, b.inputsOf(d.Declaration), current.Revision, next.Revision)
}
