package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ReadExternal attaches to a state the producers that its Units read in other environments and, if it has pending deletions, the
// consumers that may block them. Producers that are attached already are refreshed.
func (r *Repository) ReadExternal(ctx context.Context, s *Scope, state *observed.State) error {
	r.notify(state)
	names := slices.AppendSeq(state.ExternalProducers(), maps.Keys(state.External().Producers))
	if err := r.readProducers(ctx, s, state, names); err != nil || len(state.Deleting()) == 0 {
		return err
	}
	return r.readConsumers(ctx, s, state)
}

// notify passes a state to OnRead, if that is set.
func (r *Repository) notify(state *observed.State) {
	if r.OnRead != nil {
		r.OnRead(state)
	}
}

// CheckInputs finds the outdated inputs of a current state that was read without a View. It fetches the holds only if an input
// is outdated.
func (r *Repository) CheckInputs(ctx context.Context, s *Scope, state *observed.State, desired *gitstate.Snapshot) error {
	if err := r.readProducers(ctx, s, state, state.ExternalProducers()); err != nil {
		return err
	}
	checker := r.newChecker()
	origins := r.newOrigins(s)
	current, err := checker.Check(ctx, state, origins.At(desired, state, nil))
	if err != nil || current {
		return err
	}
	ref := holds.Ref(state.Desired.Ref)
	heads, err := r.Heads(ctx, ref)
	if err != nil {
		return err
	}
	inForce, err := r.holdsAt(ctx, state.Desired.Ref, desired, heads[ref])
	if err != nil && !r.Offline {
		return err
	}
	_, err = checker.Check(ctx, state, origins.At(desired, state, inForce))
	return err
}

// ReadProducers adds the named Units of other environments to the view, skipping those that it already has. It does nothing
// after PinProducers.
func (v *View) ReadProducers(ctx context.Context, names []string) error {
	if v.producersPinned {
		return nil
	}
	known := v.State.External().Producers
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return known[name] != nil })
	return v.repository.readProducers(ctx, v.Scope, v.State, missing)
}

// readProducers reads the environments of the named producers with one fetch.
func (r *Repository) readProducers(ctx context.Context, s *Scope, state *observed.State, names []string) error {
	refs := map[string]resource.Refs{}
	byRefs := map[resource.Refs][]string{}
	var branches []string
	for _, name := range names {
		if r.FixedProducers[name] != "" && state.External().Producers[name] != nil {
			continue
		}
		environment, _ := resource.SplitExternal(name)
		if _, known := refs[environment]; !known {
			found, err := r.refsOf(s, environment)
			if err != nil {
				return fmt.Errorf("read %s: %w", name, err)
			}
			refs[environment] = found
			branches = append(branches, found.Desired, found.Observed)
		}
		byRefs[refs[environment]] = append(byRefs[refs[environment]], name)
	}
	heads, err := r.Heads(ctx, branches...)
	if err != nil {
		return err
	}
	external := state.External()
	producers := map[string]*observed.State{}
	maps.Copy(producers, external.Producers)
	for at, names := range byRefs {
		if err := cmp.Or(r.NotFetched(at.Desired, heads[at.Desired]), r.NotFetched(at.Observed, heads[at.Observed])); err != nil {
			return err
		}
		desiredPlane := planeOf(at.Desired, heads[at.Desired])
		observedPlane := planeOf(at.Observed, heads[at.Observed])
		owner := producers[names[0]]
		if owner == nil || owner.Desired.Revision != desiredPlane.Revision || owner.Observed.Revision != observedPlane.Revision {
			if owner, err = observed.Load(desiredPlane, observedPlane, nil); err != nil {
				return err
			}
		}
		r.notify(owner)
		for _, name := range names {
			producers[name] = owner
		}
	}
	if err := r.rewind(ctx, producers, r.FixedProducers); err != nil {
		return err
	}
	external.Producers = producers
	state.SetExternal(external)
	return nil
}

// refsOf returns the branches of another environment of the Project. Without a document, as in a sparse checkout, it has the
// Project's defaults.
func (r *Repository) refsOf(s *Scope, name string) (resource.Refs, error) {
	env, _, err := Load(cmp.Or(s.Project.tree, r.Work), s.Project, name)
	if _, missing := errors.AsType[*missingEnvironmentError](err); missing {
		env = &resource.Environment{Name: name}
	} else if err != nil {
		return resource.Refs{}, err
	}
	return s.Project.Refs(env, resource.RefOverrides{})
}

func planeOf(ref string, head *gitstate.Snapshot) observed.Plane {
	head = orEmpty(head)
	return observed.Plane{Ref: ref, Revision: head.Revision(), Tree: head}
}

// PinnedReceipts returns the Receipts of other environments that a gated commit was built with.
func PinnedReceipts(commit *gitstate.Snapshot) (resource.ExternalReceipts, error) {
	if commit.BlobID(resource.ExternalReceiptsPath) == "" {
		return nil, nil
	}
	data, err := commit.ReadFile(resource.ExternalReceiptsPath)
	if err != nil {
		return nil, err
	}
	return resource.DecodeExternalReceipts(data)
}

// PinProducers sets the view's producers in other environments to the Receipts that a candidate was built with. A change gate can
// then build the candidate again with the same values, even if those environments have moved on. The candidate is untrusted, so a
// producer counts as deployed only if its Receipt is in the history of its observed branch.
func (v *View) PinProducers(ctx context.Context, candidate *gitstate.Snapshot) error {
	pinned, err := PinnedReceipts(candidate)
	if err != nil {
		return err
	}
	if err := v.ReadProducers(ctx, slices.Collect(maps.Keys(pinned))); err != nil {
		return err
	}
	producers := map[string]*observed.State{}
	for name, blob := range pinned {
		current, unit := v.State.Locate(name)
		then, err := v.repository.whenDeployed(ctx, current, unit, blob)
		if err != nil {
			return fmt.Errorf("find the pinned Receipt of %s: %w", name, err)
		}
		if then != nil {
			producers[name] = then
		}
	}
	v.producersPinned = true
	v.State.SetExternal(observed.External{Producers: producers})
	return nil
}

// whenDeployed returns an environment as it was while a Unit was deployed with the given Receipt, or nil if it never was.
func (r *Repository) whenDeployed(ctx context.Context, current *observed.State, unit, blob string) (found *observed.State, err error) {
	if receipt, err := current.DeployedReceipt(unit); err == nil && receipt != nil && receipt.Blob == blob {
		return current, nil
	}
	if current.Observed.Revision == "" {
		return nil, nil
	}
	paths := resource.Representations(resource.UnitsPath + "/" + unit)
	err = r.Store.History.Walk(ctx, current.Observed.Revision, func(at *gitstate.Snapshot) (bool, error) {
		if !slices.ContainsFunc(paths, func(path string) bool { return at.BlobID(path) == blob }) {
			return true, nil
		}
		state, err := r.stateOfReceipt(ctx, current.Desired, planeOf(current.Observed.Ref, at), unit)
		if err != nil {
			return false, err
		}
		receipt, err := state.DeployedReceipt(unit)
		if receipt != nil {
			found = state
		}
		return found == nil, err
	})
	return found, err
}

// stateOfReceipt returns the State in which a Unit was deployed. It pairs the given observed commit with the desired commit that the
// Unit's Receipt names, or with the desired head if the Receipt names none.
func (r *Repository) stateOfReceipt(ctx context.Context, head, receipts observed.Plane, unit string) (*observed.State, error) {
	state, err := observed.Load(head, receipts, nil)
	if err != nil {
		return nil, err
	}
	receipt, err := state.Receipt(unit)
	if err != nil || receipt.DesiredRevision == "" {
		return state, err
	}
	commit, err := r.Store.SourceSnapshot(ctx, receipt.DesiredRevision)
	if err != nil {
		return nil, err
	}
	return observed.Next(state, planeOf(head.Ref, commit), receipts)
}
