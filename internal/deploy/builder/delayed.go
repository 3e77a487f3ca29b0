package builder

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// delayedUnits returns the direct Units that a run without documents publishes once the dependencies of their external manifests are
// deployed. It leaves out those of other partitions, and those that a hold stops.
func delayedUnits(view *environment.View, partition string) []desired.Declaration {
	origins := view.Origins()
	return slices.DeleteFunc(desired.DelayedDeclarations(view.State), func(d desired.Declaration) bool {
		inPartition := partition == "" || d.Canonical.Metadata.Partition() == partition
		hold := origins.Hold(d.Name())
		isHeld := hold.Restored() || (hold.Frozen() && !origins.Unfinished(d.Name()))
		return !inPartition || isHeld
	})
}

// addDelayed adds the delayedUnits to the input of a build without documents, apart from the followers.
func (e Expansion) addDelayed(view *environment.View, in *desired.Input) {
	for _, d := range delayedUnits(view, e.Documents.stacksOf) {
		if !slices.Contains(in.Frozen, d.Name()) {
			in.Declarations = append(slices.Clip(in.Declarations), d)
		}
	}
}

// mayReceive implements desired.Input.MayReceive.
func (b *Builder) mayReceive(ctx context.Context, r desired.Rendering, namespace, name string) bool {
	return b.renderer().MayReceive(ctx, r, namespace, name)
}

// unpublished returns the value of desired.Input.Unpublished.
func (e Expansion) unpublished(ctx context.Context, view *environment.View) func() []*observed.Unit {
	return sync.OnceValue(func() []*observed.Unit {
		return e.builder.renderer().Unpublished(ctx, view, e.Documents.Revision)
	})
}

// undelayed returns the value of desired.Input.Undelayed. A rollback waits for no dependency, and a candidate that is only inspected has
// no manifests to compare.
func (e Expansion) undelayed(view *environment.View) func(unit string) bool {
	return func(unit string) bool {
		return e.builder.reader.Inspecting || (e.Documents.FromDesiredState && view.Origins().Hold(unit).RolledBack)
	}
}
