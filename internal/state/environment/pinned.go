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
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// KeepPins makes every later push to a desired or candidate branch also push pins: refs that keep the source commits of its Stacks
// reachable. See package pins, and docs/spec/stacks.md, section 9.
func (r *Repository) KeepPins(s *Scope, branch string) {
	r.Store.Publisher.SetAdditionalRefs(branch, func(ctx context.Context, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
		refs, err := r.pinsOf(ctx, s, branch, head)
		if len(refs.Updates) > 0 && branch == s.Refs.Desired {
			r.publishedWithPins.Store(branch, true)
		}
		return refs, err
	})
}

// pinsOf returns the pin updates to push with a commit.
func (r *Repository) pinsOf(ctx context.Context, s *Scope, branch string, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
	keeper, required, err := r.keeperAt(s, head)
	if err != nil {
		return gitstate.AdditionalRefs{}, err
	}
	return keeper.ForPublication(ctx, branch, head.Revision(), required)
}

// keeperAt returns the Keeper for a commit of a desired or candidate branch, and the pins that the commit needs.
func (r *Repository) keeperAt(s *Scope, head *gitstate.Snapshot) (*pins.Keeper, []pins.Pin, error) {
	if len(head.Files(resource.StackTemplatesPath+"/"))+len(head.Files(resource.StacksPath+"/")) == 0 {
		return r.keeper(s), nil, nil // only Stacks need pins
	}
	state, err := r.LoadDesired(s, head)
	if err != nil {
		return nil, nil, err
	}
	return r.keeperOf(s, state)
}

// keeperOf is keeperAt for a loaded state.
func (r *Repository) keeperOf(s *Scope, state *observed.State) (*pins.Keeper, []pins.Pin, error) {
	keeper := r.keeper(s)
	required, err := pins.Required(s.Environment, state)
	if len(required) > 0 && !keeper.LockOnly {
		keeper.LockOnly = !portable(state)
	}
	return keeper, required, err
}

func (r *Repository) keeper(s *Scope) *pins.Keeper {
	unportable := cmp.Or(resource.CheckPortable("", s.Project.Document), resource.CheckPortable("", s.Configuration.Document))
	return &pins.Keeper{Store: r.Store, Environment: s.Environment, Desired: s.Refs.Desired, Gated: s.Gated(), LockOnly: unportable != nil,
		Now: time.Now, Lost: r.LostPin}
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
	desired := v.Refs.Desired
	if _, published := r.publishedWithPins.Load(desired); !published {
		keeper, required, err := r.keeperOf(v.Scope, v.State)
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
	keeper, required, err := r.keeperAt(v.Scope, head)
	if err != nil {
		return err
	}
	return keeper.Tidy(ctx, head.Revision(), required)
}

// KeepCandidatePins retains the sources of an existing candidate, if nothing does yet.
func (r *Repository) KeepCandidatePins(ctx context.Context, s *Scope, branch string, candidate *gitstate.Snapshot) error {
	keeper, required, err := r.keeperAt(s, candidate)
	if err != nil {
		return err
	}
	return keeper.PinCandidate(ctx, branch, candidate.Revision(), required)
}
