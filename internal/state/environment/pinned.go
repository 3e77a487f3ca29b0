package environment

import (
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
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
	required, err := r.requiredPins(s, head)
	if err != nil {
		return gitstate.AdditionalRefs{}, err
	}
	return r.keeper(s).ForPublication(ctx, branch, head.Revision(), required)
}

// requiredPins returns the pins that a commit of a desired or candidate branch needs.
func (r *Repository) requiredPins(s *Scope, head *gitstate.Snapshot) ([]pins.Pin, error) {
	if len(head.Files(resource.StackTemplatesPath+"/"))+len(head.Files(resource.StacksPath+"/")) == 0 {
		return nil, nil // only Stacks need pins
	}
	state, err := r.LoadDesired(s, head)
	if err != nil {
		return nil, err
	}
	return pins.Required(s.Environment, state)
}

func (r *Repository) keeper(s *Scope) *pins.Keeper {
	return &pins.Keeper{Store: r.Store, Environment: s.Environment, Now: time.Now, Lost: r.LostPin}
}

// TidyPins adds missing pins at the end of a run and, if the run published, removes unused ones. An error affects only the pins.
func (r *Repository) TidyPins(ctx context.Context, v *View) error {
	desired := v.Refs.Desired
	if _, published := r.publishedWithPins.Load(desired); !published {
		required, err := pins.Required(v.Environment, v.State)
		if err != nil {
			return err
		}
		return r.keeper(v.Scope).Complete(ctx, desired, v.Desired.Revision(), required)
	}
	heads, err := r.Store.Remote.Fetch(ctx, desired)
	if err != nil {
		return fmt.Errorf("read pins: %w", err)
	}
	head := orEmpty(heads[desired])
	required, err := r.requiredPins(v.Scope, head)
	if err != nil {
		return err
	}
	return r.keeper(v.Scope).Tidy(ctx, desired, head.Revision(), required)
}

// KeepCandidatePins adds the missing owner refs of an existing candidate.
func (r *Repository) KeepCandidatePins(ctx context.Context, s *Scope, branch string, candidate *gitstate.Snapshot) error {
	required, err := r.requiredPins(s, candidate)
	if err != nil {
		return err
	}
	return r.keeper(s).PinCandidate(ctx, branch, candidate.Revision(), required)
}
