package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// In a promoted environment, a Unit that was rolled back or left out of a promotion has no authored document until it is promoted again.
// It may still need new values from its producers, such as a changed database address. Its reference record on the desired branch says
// which field came from which producer, so the build can update just those fields. Such a Unit is a follower.

// followsHolds reports whether an environment has followers even without promotion. Services exchange values while one of
// them is held, and the run that deploys a rollback reads no documents.
func followsHolds(view *environment.View) bool { return len(view.Holds) > 0 }

// hasFollowers reports whether a build without documents has followers even without promotion.
func (r Request) hasFollowers(view *environment.View) bool {
	return followsHolds(view) || len(r.Followers) > 0
}

// addFollowers adds the Units without a document to the input of a build. For these Units and for frozen ones, it also sets the
// recorded references that they follow.
func (e Expansion) addFollowers(ctx context.Context, view *environment.View, in *desired.Input) {
	in.Follows = map[string]references.Record{}
	abandoned := e.abandonedWaits(view)
	allFollow := e.Documents.byPromotion || followsHolds(view)
	for _, name := range view.State.Names() {
		if !allFollow && !slices.Contains(e.builder.Request.Followers, name) {
			continue
		}
		u := view.State.Unit(name)
		inPartition := func() bool {
			return e.Documents.stacksOf == "" || view.State.Roots.PartitionOf(u) == e.Documents.stacksOf
		}
		settled := (view.State.Blocks[name] == "" || abandoned[name]) && u.Metadata.Deletion == nil
		undeclared := e.undeclared(in, u) && settled && inPartition()
		if !undeclared && !view.Origins().Hold(name).Frozen() {
			continue
		}
		record := liveReferences(ctx, view, u)
		if len(record) == 0 && !abandoned[name] {
			continue
		}
		in.Follows[name] = record
		if undeclared {
			freeze(in, u)
		}
	}
}

// abandonedWaits returns the direct Units that wait behind a restored Unit, typically for the release that failed. Without promotion, only
// the next push has their documents. Until then they stop waiting, and follow the rollback with the documents that they have.
func (e Expansion) abandonedWaits(view *environment.View) map[string]bool {
	if e.Documents.byPromotion {
		return nil
	}
	abandoned := map[string]bool{}
	for _, name := range selection.OfState(view.State).Deployment(view.Origins().Followed()) {
		direct := view.State.Unit(name).Metadata.Owner == nil
		abandoned[name] = direct && view.State.Blocks[name] != "" && !view.Origins().Hold(name).Frozen()
	}
	return abandoned
}

// liveReferences returns the recorded references of a Unit that may take their producers' current values. It leaves out those for which a
// hold or a rollback decides the value.
func liveReferences(ctx context.Context, view *environment.View, u *observed.Unit) references.Record {
	producers := slices.Concat(u.ExternalProducers(), u.Producers())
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

// undeclared reports whether a build without documents lacks a declaration for a Unit. That is so for a direct Unit whose document was
// not read, and for a Stack's Unit that the projection leaves as it is, for example because it was rolled back.
func (e Expansion) undeclared(in *desired.Input, u *observed.Unit) bool {
	directWithoutDocument := u.Metadata.Owner == nil && !e.Documents.Given[u.Name]
	return directWithoutDocument || in.Projection.Retains(u.Name)
}

// freeze adds a Unit's current desired document to the declarations, and marks the Unit as frozen.
func freeze(in *desired.Input, u *observed.Unit) {
	d := desired.Declaration{File: u.Path, Stored: true, Published: true, Canonical: u.Unit, Owner: u.Metadata.Owner}
	in.Declarations = append(slices.Clip(in.Declarations), d)
	in.Frozen = append(in.Frozen, u.Name)
}
