package sourceenv

import (
	"context"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// Upstream lists the source revisions that the source environment of a recorded promotion is known to have run: those of the promoted
// state, and those of its Units that are clean now.
type Upstream struct {
	Environment string
	revisions   map[resource.SourceKey][]string
}

// Deploys reports whether the upstream environment has run a Unit with the given kind and source directory.
func (u *Upstream) Deploys(kind, dir string) bool {
	return len(u.revisions[resource.SourceKey{Kind: kind, Dir: path.Clean(dir)}]) > 0
}

// Ran reports whether the upstream environment has run all files that unit has at revision, in a Unit of the same kind and source
// directory. A commit that cannot be read counts as not run.
func (u *Upstream) Ran(ctx context.Context, files *inputs.Comparer, unit inputs.Unit, revision string) bool {
	return slices.ContainsFunc(u.revisions[resource.SourceKeyOf(unit.Kind, unit.Source)], func(ran string) bool {
		notRun, err := files.NotRun(ctx, unit, revision, unit.At(ran))
		return err == nil && len(notRun) == 0
	})
}

// Upstream reads the upstream environment of a desired commit, which must record a promotion.
func (r Reader) Upstream(ctx context.Context, target *gitstate.Snapshot) (*Upstream, error) {
	recorded, err := origin.RecordsAt(target).Last()
	if err != nil {
		return nil, err
	}
	promoted, err := r.Open(ctx, recorded)
	if err != nil {
		return nil, err
	}
	upstream := &Upstream{Environment: recorded.Environment, revisions: map[resource.SourceKey][]string{}}
	if promoted.Lapsed == "" {
		if err := upstream.add(observed.Plane{Revision: promoted.DesiredRevision, Tree: promoted.Tree}, promoted.Observed); err != nil {
			return nil, err
		}
	}
	heads, err := r.Store.Remote.Fetch(ctx, recorded.DesiredRef, recorded.ObservedRef)
	if err != nil {
		return nil, err
	}
	head := func(ref string) observed.Plane { return observed.PlaneOf(ref, heads[ref]) }
	return upstream, upstream.add(head(recorded.DesiredRef), head(recorded.ObservedRef))
}

// add records the source revisions of the Units that are clean or materialized in a state.
func (u *Upstream) add(desired, receipts observed.Plane) error {
	state, err := observed.Load(desired, receipts, observed.NewCache())
	if err != nil {
		return err
	}
	for _, name := range state.Names() {
		status, err := state.Status(name)
		if err != nil {
			return err
		}
		if history.CleanOrPublished.Accepts(status) {
			u.addUnit(state.Unit(name))
		}
	}
	return nil
}

func (u *Upstream) addUnit(unit *observed.Unit) {
	source := unit.Source()
	if source == nil {
		return
	}
	if key := unit.SourceKey(); !slices.Contains(u.revisions[key], source.Revision) {
		u.revisions[key] = append(u.revisions[key], source.Revision)
	}
}
