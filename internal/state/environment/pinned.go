package environment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// KeepPins makes every later push to a desired or candidate branch also push pins: refs that keep its source commits
// reachable. See package pins, and docs/spec/git.md.
func (r *Repository) KeepPins(rules Rules, branch string) {
	r.Store.Publisher.SetAdditionalRefs(branch, func(ctx context.Context, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
		refs, err := r.pinsOf(ctx, rules, branch, head)
		if len(refs.Updates) > 0 && branch == rules.own.Refs.Desired {
			r.publishedWithPins.Store(branch, true)
		}
		return refs, err
	})
}

// pinsOf returns the pin updates to push with a commit.
func (r *Repository) pinsOf(ctx context.Context, rules Rules, branch string, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
	keeper, required, err := r.keeperAt(rules, head)
	if err != nil {
		return gitstate.AdditionalRefs{}, err
	}
	return keeper.ForPublication(ctx, branch, head.Revision(), required)
}

// keeperAt returns the Keeper for a commit of a desired or candidate branch, and the pins that the commit needs.
func (r *Repository) keeperAt(rules Rules, head *gitstate.Snapshot) (*pins.Keeper, []pins.Pin, error) {
	state, err := r.LoadDesired(rules.own, head)
	if err != nil {
		return nil, nil, err
	}
	return r.keeperOf(rules, head, state)
}

// keeperOf is keeperAt for a loaded state.
func (r *Repository) keeperOf(rules Rules, head *gitstate.Snapshot, state *observed.State) (*pins.Keeper, []pins.Pin, error) {
	s := rules.own
	required, err := pins.Required(s.Environment, state)
	if err != nil {
		return nil, nil, err
	}
	keeper := &pins.Keeper{Store: r.Store, Environment: s.Environment, Desired: s.Refs.Desired, Gated: rules.Gated(), Now: time.Now, Lost: r.LostPin}
	unportable := cmp.Or(resource.CheckPortable("", s.Project.Document), resource.CheckPortable("", s.Configuration.Document))
	// The documents of a hotfix may be older than the policy.
	if unportable != nil || !portable(state) || origin.RecordsAt(head).Proven() {
		keeper.LockOnly = true
		keeper.Sources = pins.SourcesOf(state, origin.RecordsAt(head))
		required = append(required, pins.NewPicks(r.Store.History, keeper.Sources)...)
		keeper.SourcesAt = func(ctx context.Context, revision string) (pins.Sources, error) { return r.sourcesAt(ctx, s, revision) }
	}
	return keeper, required, nil
}

// sourcesAt returns the sources of a desired commit.
func (r *Repository) sourcesAt(ctx context.Context, s *Scope, revision string) (pins.Sources, error) {
	commit, err := r.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	state, err := r.LoadDesired(s, commit)
	if err != nil {
		return nil, err
	}
	return pins.SourcesOf(state, origin.RecordsAt(commit)), nil
}

// portable reports whether the Python implementation can read the documents of a desired state.
func portable(state *observed.State) bool {
	roots, _ := state.Roots.All() // pins.Required has reported any error
	for _, root := range roots {
		if !root.Portable() {
			return false
		}
	}
	return !slices.ContainsFunc(state.Names(), func(name string) bool { return !state.Unit(name).Portable() })
}

// TidyPins adds missing pins at the end of a run and, if the run published, removes unused ones. An error affects only the pins.
func (r *Repository) TidyPins(ctx context.Context, v *View) error {
	if err := v.Rules.CheckWritable(); err != nil {
		return err
	}
	desired := v.Refs.Desired
	if _, published := r.publishedWithPins.Load(desired); !published {
		keeper, required, err := r.keeperOf(v.Rules, v.Desired, v.State)
		if err != nil {
			return err
		}
		return keeper.Complete(ctx, v.Desired.Revision(), required)
	}
	heads, err := r.Store.Remote.Fetch(ctx, desired)
	if err != nil {
		return fmt.Errorf("read pins: %w", err)
	}
	head := orEmpty(heads[desired])
	keeper, required, err := r.keeperAt(v.Rules, head)
	if err != nil {
		return err
	}
	return keeper.Tidy(ctx, head.Revision(), required)
}

// KeepCandidatePins retains the sources of an existing candidate, if nothing does yet.
func (r *Repository) KeepCandidatePins(ctx context.Context, rules Rules, branch string, candidate *gitstate.Snapshot) error {
	keeper, required, err := r.keeperAt(rules, candidate)
	if err != nil {
		return err
	}
	return keeper.PinCandidate(ctx, branch, candidate.Revision(), required)
}
