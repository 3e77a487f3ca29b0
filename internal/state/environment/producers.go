package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ReadExternal returns a state with the producers that its Units read in other environments and, if it has pending deletions, the
// consumers that may block them. The producers that it has already are refreshed.
func (r *Repository) ReadExternal(ctx context.Context, s *Scope, state *observed.State) (_ *observed.State, err error) {
	r.notify(state)
	r.current.Store(s.Environment, state)
	external := state.External()
	names := slices.AppendSeq(state.ExternalProducers(), maps.Keys(external.Producers))
	if external.Producers, err = r.readProducers(ctx, s, external.Producers, names); err != nil {
		return state, err
	}
	if len(state.Deleting()) > 0 && external.Consumers == nil {
		external.Consumers, err = r.ExternalConsumers(ctx, s)
	}
	return state.WithExternal(external), err
}

// Current returns the state that this run has last read from the heads of an environment, or nil if it has not read them.
func (r *Repository) Current(environment string) *observed.State {
	value, _ := r.current.Load(environment)
	state, _ := value.(*observed.State)
	return state
}

// notify passes a state to OnRead, if that is set.
func (r *Repository) notify(state *observed.State) {
	if r.OnRead != nil {
		r.OnRead(state)
	}
}

// CheckInputs returns a current state that was read without a View, with its outdated inputs. It fetches the holds only if an input
// is outdated.
func (r *Repository) CheckInputs(ctx context.Context, s *Scope, state *observed.State, desired *gitstate.Snapshot) (*observed.State, error) {
	producers, err := r.readProducers(ctx, s, nil, state.ExternalProducers())
	if err != nil {
		return state, err
	}
	state = state.WithExternal(observed.External{Producers: producers})
	checker := r.newChecker()
	origins := r.newOrigins(ownRules(s))
	outdated, err := checker.Check(ctx, state, origins.At(desired, state, nil))
	if err != nil || len(outdated) == 0 {
		return state, err
	}
	ref := holds.Ref(state.Desired.Ref)
	heads, err := r.Heads(ctx, ref)
	if err != nil {
		return state, err
	}
	inForce, err := r.holdsAt(ctx, state.Desired.Ref, desired, heads[ref])
	if err != nil && !r.Offline {
		return state, err
	}
	outdated, err = checker.Check(ctx, state, origins.At(desired, state, inForce))
	return state.WithOutdated(outdated), err
}

// others caches what a view, and those derived from it, have read of other environments. Asking again then gives the same answer, until
// the next Refresh.
type others struct {
	mu        sync.Mutex
	producers map[string]*observed.State
	consumers map[string][]string
}

// WithExternal returns the view with other producers and consumers in other environments, such as those of a candidate.
func (v *View) WithExternal(e observed.External) *View { return v.WithState(v.State.WithExternal(e)) }

// WithProducers returns the view with the named Units of other environments added. The view of a Replay gets no further ones.
func (v *View) WithProducers(ctx context.Context, names []string) (*View, error) {
	external := v.State.External()
	missing := lackedBy(external.Producers, names)
	if v.producersPinned || len(missing) == 0 {
		return v, nil
	}
	v.others.mu.Lock()
	defer v.others.mu.Unlock()
	read, err := v.repository.readProducers(ctx, v.Scope, v.others.producers, lackedBy(v.others.producers, missing))
	if err != nil {
		return v, err
	}
	v.others.producers = read
	producers := map[string]*observed.State{}
	maps.Copy(producers, external.Producers)
	for _, name := range missing {
		producers[name] = read[name]
	}
	external.Producers = producers
	return v.WithExternal(external), nil
}

// lackedBy returns the names that are not among some producers.
func lackedBy(producers map[string]*observed.State, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return producers[name] != nil })
}

// readProducers returns a copy of known in which the named producers are current. It reads their environments with one fetch.
func (r *Repository) readProducers(ctx context.Context, s *Scope, known map[string]*observed.State,
	names []string) (map[string]*observed.State, error) {
	refs := map[string]resource.Refs{}
	byRefs := map[resource.Refs][]string{}
	var branches []string
	for _, name := range names {
		if r.FixedProducers[name] != "" && known[name] != nil {
			continue
		}
		environment, _ := resource.SplitExternal(name)
		if _, listed := refs[environment]; !listed {
			found, err := r.refsOf(s, environment)
			if err != nil {
				return nil, fmt.Errorf("read %s: %w", name, err)
			}
			refs[environment] = found
			branches = append(branches, found.Desired, found.Observed)
		}
		byRefs[refs[environment]] = append(byRefs[refs[environment]], name)
	}
	heads, err := r.Heads(ctx, branches...)
	if err != nil {
		return nil, err
	}
	producers := map[string]*observed.State{}
	maps.Copy(producers, known)
	for at, names := range byRefs {
		if err := cmp.Or(r.NotFetched(at.Desired, heads[at.Desired]), r.NotFetched(at.Observed, heads[at.Observed])); err != nil {
			return nil, err
		}
		desiredPlane := observed.PlaneOf(at.Desired, heads[at.Desired])
		observedPlane := observed.PlaneOf(at.Observed, heads[at.Observed])
		owner := producers[names[0]]
		if owner == nil || owner.Desired.Revision != desiredPlane.Revision || owner.Observed.Revision != observedPlane.Revision {
			if owner, err = observed.Load(desiredPlane, observedPlane, nil); err != nil {
				return nil, err
			}
		}
		r.notify(owner)
		for _, name := range names {
			producers[name] = owner
		}
	}
	return producers, r.rewind(ctx, producers, r.FixedProducers)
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

// PinnedReceipts returns the Receipts of other environments that a gated commit was built with.
func PinnedReceipts(commit *gitstate.Snapshot) (records.ExternalReceipts, error) {
	if commit.BlobID(resource.ExternalReceiptsPath) == "" {
		return nil, nil
	}
	data, err := commit.ReadFile(resource.ExternalReceiptsPath)
	if err != nil {
		return nil, err
	}
	return records.DecodeExternalReceipts(data)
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
		state, err := r.stateOfReceipt(ctx, current.Desired, observed.PlaneOf(current.Observed.Ref, at), unit)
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
	return observed.Next(state, observed.PlaneOf(head.Ref, commit), receipts)
}

// WithReceipts returns the view with some producers in other environments as they were deployed with the given Receipts. A Refresh
// reads the current ones again.
func (v *View) WithReceipts(ctx context.Context, receipts records.ExternalReceipts) (*View, error) {
	next, err := v.WithProducers(ctx, slices.Collect(maps.Keys(receipts)))
	if err != nil {
		return v, err
	}
	external := next.State.External()
	external.Producers = maps.Clone(external.Producers)
	if err := v.repository.rewind(ctx, external.Producers, receipts); err != nil {
		return v, err
	}
	return v.WithExternal(external), nil
}

// rewind replaces the state of each producer that has an entry in receipts by the state in which that Receipt was deployed.
func (r *Repository) rewind(ctx context.Context, producers map[string]*observed.State, receipts records.ExternalReceipts) error {
	for name, blob := range receipts {
		if producers[name] == nil {
			continue
		}
		_, unit := resource.SplitExternal(name)
		then, err := r.whenDeployed(ctx, producers[name], unit, blob)
		if err != nil {
			return fmt.Errorf("find the Receipt %.12s of %s: %w", blob, name, err)
		}
		if then == nil {
			return fmt.Errorf("%s was never deployed with the Receipt %.12s", name, blob)
		}
		r.notify(then)
		producers[name] = then
	}
	return nil
}
