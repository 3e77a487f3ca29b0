package releaselookup

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// judgePromoted returns the verdict on a promoted Unit, given the one on its own content.
//
// That content alone would mislead. The target's documents come from the HEAD of the promotion, which may be newer than the release.
// And a Unit that copies an image has the same document in every release. So the state that it was promoted from decides.
func (m *matcher) judgePromoted(ctx context.Context, at *history.State, u *observed.Unit, content matchResult) (matchResult, error) {
	v := versionOf(at, u)
	if content == exact && (v.hotfix || len(desired.RecordedReads(at.State, u)) == 0) {
		return exact, nil
	}
	source, err := m.sourceOf(ctx, v)
	if err != nil {
		return different, unlessLost(err)
	}
	supplying := suppliers(m.finder, at.State, u, source.State)
	if len(supplying) == 0 {
		return local, nil
	}
	if !v.hotfix { // the source never had a hotfix, so only its files identify it
		// An image may come from a producer that only the source has.
		builds := source.Graph.Converge(supplying, selection.NeededProducers).Units
		for _, name := range lists.Union(supplying, lackedBy(at.State, builds)) {
			if theirs, err := m.judge(ctx, source, source.Unit(name)); err != nil || theirs == different || theirs == undefined {
				return theirs, err
			}
		}
	}
	if content == exact {
		return exact, nil
	}
	changed, err := m.sharedChanges(ctx, at, u, source)
	if err != nil || len(changed) > 0 {
		return different, unlessLost(err)
	}
	return inherited, nil
}

// sourceOf returns the state that a Unit was promoted from.
func (m *matcher) sourceOf(ctx context.Context, v version) (*history.State, error) {
	if known := m.sources[v.sourceRevision]; known != nil {
		return known, nil
	}
	commit, err := m.Reader.Store.SourceSnapshot(ctx, v.sourceRevision)
	if err != nil {
		return nil, err
	}
	units, err := observed.Load(observed.Plane{Revision: commit.Revision(), Tree: commit}, observed.Plane{Tree: gitstate.EmptySnapshot()}, m.View.Cache)
	if err != nil {
		return nil, err
	}
	units.Environment = v.source
	units.ServiceUnits = m.View.State.ServiceUnits
	m.sources[v.sourceRevision] = history.NewState(commit, units)
	return m.sources[v.sourceRevision], nil
}

// sharedChanges returns the files that a Unit shares with its counterpart, and has in another version than the release.
func (m *matcher) sharedChanges(ctx context.Context, at *history.State, u *observed.Unit, source *history.State) ([]string, error) {
	theirs := m.finder.Counterpart(source.State, u.CounterpartKey())
	if theirs == nil || theirs.Source() == nil || u.Source() == nil {
		return nil, nil
	}
	released := m.name.Commit
	if d := m.definitionsAt(ctx, source.Environment, released).units[theirs.Name]; d != nil {
		released = cmp.Or(d.SourceRevision(), released)
	}
	own, other := inputs.OfDesired(at.Environment, u.Unit), inputs.OfDesired(source.Environment, theirs.Unit)
	changed, err := m.files.NotRun(ctx, own, released, other.At(u.SourceRevision()))
	if err != nil {
		return nil, err
	}
	return m.files.WithoutOwnSettings(ctx, changed, own, other, released)
}
