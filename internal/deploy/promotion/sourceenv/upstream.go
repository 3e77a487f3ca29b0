package sourceenv

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Change is a candidate for an environment that another one is promoted to.
type Change struct {
	Target    *environment.View
	Candidate *desired.Candidate
	// Specification is the commit of the candidate's documents.
	Specification string
	// Source is the environment that is promoted from, and Refs are its branches.
	Source string
	Refs   resource.Refs
}

// Untested returns the sorted Units to which a change brings new files that the source environment deploys, and has not run. It reads
// that environment's branches only if some Unit gets new files.
func (r Reader) Untested(ctx context.Context, files *inputs.Comparer, change Change) (units []string, _ error) {
	brought := promotedUnits(ctx, files, change.Target.Environment, change.Candidate, change.Specification)
	maps.DeleteFunc(brought, func(name string, u inputs.Unit) bool {
		now := change.Target.State.Unit(name)
		return u.Source.Revision == "" || (now != nil && hasFiles(ctx, files, now.Source(), u))
	})
	if len(brought) == 0 {
		return nil, nil
	}
	cache := observed.NewCache()
	state, err := r.Present(ctx, change.Refs, cache)
	if err != nil {
		return nil, err
	}
	from := upstream{name: change.Source, state: state, history: history.New(r.Store, state, cache),
		files: files.WithReads(inputs.Side{Environment: change.Source, State: state}, inputs.Side{})}
	for _, name := range slices.Sorted(maps.Keys(brought)) {
		untested, err := from.hasNotRun(ctx, brought[name])
		if err != nil {
			return nil, err
		}
		if untested || from.awaitsMove(ctx, change, name, brought[name]) {
			units = append(units, name)
		}
	}
	return units, nil
}

// Present fetches the branches of a source environment, and returns its state.
func (r Reader) Present(ctx context.Context, refs resource.Refs, cache *observed.Cache) (*observed.State, error) {
	heads, err := r.Store.Remote.Fetch(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, err
	}
	head := func(ref string) observed.Plane { return observed.PlaneOf(ref, heads[ref]) }
	return observed.Load(head(refs.Desired), head(refs.Observed), cache)
}

// upstream is the present state of a source environment, with its history.
type upstream struct {
	name    string
	state   *observed.State
	history *history.History
	files   *inputs.Comparer
}

// hasNotRun reports whether the environment deploys the directory of a Unit, but none of its Units has run these files.
func (u upstream) hasNotRun(ctx context.Context, unit inputs.Unit) (bool, error) {
	deployers := deployersOf(u.state, unit)
	for _, name := range deployers {
		if ran, err := u.ran(ctx, name, unit); ran || err != nil {
			return false, err
		}
	}
	return len(deployers) > 0, nil
}

// awaitsMove reports whether a change moves a Unit to a directory that the environment has yet to deploy. The documents of the change
// tell that from a directory which only the target is meant to run.
func (u upstream) awaitsMove(ctx context.Context, change Change, name string, next inputs.Unit) bool {
	now := change.present(name)
	isMoved := now != nil && now.SourceKey() != resource.SourceKeyOf(next.Kind, next.Source)
	return isMoved && len(deployersOf(u.state, next)) == 0 && u.files.Declares(ctx, change.Specification, u.name, next)
}

// ran reports whether the named Unit has successfully run the files that it shares with a Unit of the target, and has not taken them back.
// An earlier release counts, because the environment may have moved on while the target's job waited.
func (u upstream) ran(ctx context.Context, name string, unit inputs.Unit) (bool, error) {
	theirs := inputs.OfDesired(u.name, u.state.Unit(name).Unit)
	files := history.VersionPart{
		Same: func(a, b history.Version) bool {
			return a.Source != nil && b.Source != nil && sameShared(ctx, u.files, unit.At(a.Source.Revision), theirs.At(b.Source.Revision))
		},
		Undoes: func(_, to history.Version) bool { return to.Exists() },
	}
	wanted := history.Version{Kind: unit.Kind, Source: unit.Source}
	matches := func(v history.Version) bool { return files.Same(wanted, v) }
	status, err := u.state.Status(name)
	if err != nil {
		return false, err
	}
	if history.CleanOrPublished.Accepts(status) && matches(u.history.Current(name)) {
		return true, nil
	}
	if passed, err := u.history.Passed(ctx, name, matches); !passed || err != nil {
		return false, err
	}
	standing, err := u.history.Standing(ctx, name, wanted, wanted, files)
	return standing == history.Stands, err
}

// deployersOf returns the Units of a state that have the kind and the source directory of a Unit.
func deployersOf(state *observed.State, unit inputs.Unit) []string {
	return slices.DeleteFunc(slices.Clone(state.Names()), func(name string) bool {
		theirs := state.Unit(name)
		return theirs.Source() == nil || theirs.SourceKey() != resource.SourceKeyOf(unit.Kind, unit.Source)
	})
}

// sameShared reports whether the input files that two Units share are equal. A commit that cannot be read is equal to none.
func sameShared(ctx context.Context, files *inputs.Comparer, ours, theirs inputs.Unit) bool {
	notRun, err := files.NotRun(ctx, ours, ours.Source.Revision, theirs)
	return err == nil && len(notRun) == 0
}

// An UntestedError refuses files that the source environment deploys, and has not run. It applies if the policy has no field promote.
type UntestedError struct {
	Source, Target string
	Units          []string
}

func (e *UntestedError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *UntestedError) Explain() *report.Explanation {
	return report.Explain("`%s` does not get the new files of %s, because `%s` has not run them, or has taken them back",
		e.Target, report.Names(e.Units), e.Source).
		Advising("deploy them to `%s` first, or revert them", e.Source).
		Advising("only if `%s` is not meant to run them, promote a hotfix with %s, or set `spec.policy.promote` to `head`",
			e.Source, report.Option("specification-revision"))
}
