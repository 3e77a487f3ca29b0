package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// In a promoted environment, a Unit that was rolled back or left out of a promotion has no document until it is promoted again. It
// takes its producers' values by its reference record instead (docs/spec/deployments.md, "Units without a document").

// addFollowers adds those Units to a build without documents, and the references that they and the frozen Units follow.
func (b *Builder) addFollowers(ctx context.Context, view *environment.View, in *desired.Input) {
	in.Follows = map[string]references.Record{}
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		undeclared := b.undeclared(in, u) && view.State.Blocks[name] == "" && u.Metadata.Deletion == nil &&
			(b.Documents.stacksOf == "" || view.State.Roots.PartitionOf(u) == b.Documents.stacksOf)
		if !undeclared && !view.Origins().Hold(name).Frozen() {
			continue
		}
		if record := b.followed(ctx, view, u); len(record) > 0 {
			if in.Follows[name] = record; undeclared {
				freeze(in, u)
			}
		}
	}
}

// followed returns the recorded references of a Unit that are live. Those to restored producers follow the rollback instead.
func (b *Builder) followed(ctx context.Context, view *environment.View, u *observed.Unit) references.Record {
	producers := u.ExternalProducers()
	if b.cache.promotedUnits != nil { // without promote: proven, a promotion that leaves a Unit out also withholds its producers' values
		producers = append(producers, u.Producers()...)
	}
	if len(producers) == 0 {
		return nil
	}
	origins := view.Origins()
	var live references.Record
	for _, ref := range origins.Recorded(u) {
		if slices.Contains(producers, ref.Unit) && origins.LinkOf(ctx, u, ref) == origin.Live && !origins.LeftInPlace(ctx, u.Name, ref.Unit) {
			live = append(live, ref)
		}
	}
	return live
}

// undeclared reports whether a build without documents has no declaration for a Unit, apart from the Stacks that it leaves alone.
func (b *Builder) undeclared(in *desired.Input, u *observed.Unit) bool {
	return u.Metadata.Owner == nil && !b.Documents.Given[u.Name] || in.Projection.Retains(u.Name)
}

// freeze declares a Unit by its desired document.
func freeze(in *desired.Input, u *observed.Unit) {
	d := desired.Declaration{File: u.Path, Stored: true, Canonical: u.Unit, Owner: u.Metadata.Owner}
	in.Declarations, in.Frozen = append(slices.Clip(in.Declarations), d), append(in.Frozen, u.Name)
}
