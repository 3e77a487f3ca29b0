package rollback

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A choice is the part of the target that a rollback restores, and the part of its selection that it cannot.
type choice struct {
	// requested are the Units that the user named, with those of the named Stacks, sorted. It is empty for a full rollback.
	requested []string
	// units are the Units whose documents are taken from the target.
	units unitSet
	// proof is the observed commit at which they were deployed, "" if none of them has a driver run.
	proof string
	// leftOut are the Units that the rollback cannot cover, each with the reason. They keep their documents, or stay deleted.
	leftOut map[string]omission
	// producers are the producers of Artifacts that the rollback adds to the request, and skipped those that it cannot restore.
	producers []selection.Addition
	skipped   []skippedProducer
	// regrouped is set in a full rollback if Stacks, templates or Units of Stacks were added or removed since the
	// target, or Units were renamed. The Stacks are then restored one by one.
	regrouped bool
	stacks    stackChoice
}

// partial reports whether the user has limited the rollback to some Units or Stacks.
func (c choice) partial() bool { return len(c.requested) > 0 }

// covers reports whether a Unit belongs to the rollback. A full rollback covers all.
func (c choice) covers(unit string) bool { return !c.partial() || c.units.has(unit) }

// A unitSet has the names of Units, sorted.
type unitSet []string

func (s unitSet) has(unit string) bool {
	_, found := slices.BinarySearch(s, unit)
	return found
}

// An omission is the reason why a rollback leaves out a Unit that its selection reaches.
type omission int

const (
	newer        omission = iota // the target does not have it
	undeployed                   // its document at the target was never deployed
	stackDeleted                 // its Stack has been deleted since
	needsDeleted                 // it depended on a Unit of such a Stack
)

// A selector turns the Selection of a request into a choice.
type selector struct {
	view      *environment.View
	states    *states
	prover    prover
	producers producerFinder
}

func (s selector) choose(ctx context.Context, request Selection) (choice, error) {
	if !request.limited() {
		return s.chooseAll(ctx)
	}
	named, err := s.expand(request)
	if err != nil {
		return choice{}, err
	}
	return s.chooseNamed(ctx, named)
}

// chooseNamed chooses some Units, their transitive Bound consumers and the producers of their own Artifacts.
func (s selector) chooseNamed(ctx context.Context, named []string) (choice, error) {
	requested := slices.Compact(slices.Sorted(slices.Values(named)))
	var then []string
	for _, name := range requested {
		if s.states.historic.Unit(name) != nil {
			then = append(then, s.states.nameAtTarget(name))
		}
	}
	if len(then) == 0 {
		return choice{}, fmt.Errorf("the Unit %s does not exist at %s; choose a later revision",
			named[0], report.Abbreviate(s.states.target.Revision()))
	}
	proof, err := s.prover.proveService(ctx, then)
	if err != nil {
		return choice{}, err
	}
	wasDeployed := func(unit string) (bool, error) { return s.prover.wasDeployed(ctx, proof, s.states.nameAtTarget(unit)) }
	selected, leftOut, err := s.withConsumers(requested, wasDeployed)
	if err != nil {
		return choice{}, err
	}
	accepted, missing, err := s.accept(selected)
	if err != nil {
		return choice{}, err
	}
	maps.Copy(leftOut, missing)
	restored, skipped, err := s.producers.withOwnProducers(ctx, accepted, leftOut, wasDeployed)
	if err != nil {
		return choice{}, err
	}
	stacks, err := chooseStacks(s.states, restored.Units)
	return choice{requested: requested, units: restored.Units, proof: proof.commit, leftOut: leftOut,
		producers: restored.Added, skipped: skipped, stacks: stacks}, err
}

// expand returns the Units of a request and those of its Stacks, including Units that have left the Stack since
// the target. Requesting such a Unit selects its whole Stack, because it cannot be restored alone.
func (s selector) expand(request Selection) ([]string, error) {
	stacks := slices.Clone(request.Stacks)
	var units []string
	for _, name := range request.Units {
		switch now := s.states.current.Unit(name); {
		case s.states.canReturn(name):
			stacks = append(stacks, resource.StackOf(name))
		case now == nil && len(s.states.current.Members(name)) > 0:
			stacks = append(stacks, name)
		case now == nil:
			return nil, s.view.UnknownUnit(name, s.states.current.Names())
		case now.Metadata.Deletion != nil:
			return nil, beingDeleted(name, finalizer.CancelRemedy(s.states.current, name))
		default:
			units = append(units, name)
		}
	}
	for _, name := range stacks {
		if len(s.states.current.Members(name)) == 0 {
			return nil, fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them",
				s.view.Environment, name, s.view.Refs.Desired)
		}
		if liveStack(s.states.current, name) == nil {
			return nil, stackBeingDeleted(s.states.current, name)
		}
		members := slices.Concat(s.states.members(name), s.states.returning(name))
		if len(members) == 0 {
			return nil, fmt.Errorf("all Units of the Stack %s are being deleted, and it has none at %s; choose a later revision",
				name, report.Abbreviate(s.states.target.Revision()))
		}
		units = append(units, members...)
	}
	return units, nil
}

// withConsumers returns the requested Units and their present transitive consumers, each with the reason to restore
// it. It leaves out a consumer whose document at the target was never deployed, and the Units that are reached only
// through that consumer.
func (s selector) withConsumers(requested []string, wasDeployed deploymentCheck) (selection.Result, map[string]omission, error) {
	leftOut := map[string]omission{}
	restorable := func(unit string) (bool, error) {
		if s.states.current.Unit(unit).Metadata.Deletion != nil {
			return false, nil
		}
		if s.states.historic.Unit(unit) == nil {
			return true, nil // accept leaves it out, but its consumers are restored
		}
		deployed, err := wasDeployed(unit)
		if !deployed {
			leftOut[unit] = undeployed
		}
		return deployed, err
	}
	selected, err := selection.OfState(s.states.current).Rollback(requested, restorable)
	return selected, leftOut, err
}

// chooseAll chooses the Units of a full rollback: all of the target, apart from the services that were deleted since.
func (s selector) chooseAll(ctx context.Context) (choice, error) {
	current, historic := s.states.current, s.states.historic
	proof, err := s.prover.prove(ctx, s.states.atTarget.Names())
	if err != nil {
		return choice{}, err
	}
	leftOut, err := lostWithStacks(current, historic)
	if err != nil {
		return choice{}, err
	}
	var selected []string
	for _, name := range historic.Names() {
		if _, omitted := leftOut[name]; !omitted {
			selected = append(selected, name)
		}
	}
	for _, name := range current.Names() {
		if historic.Unit(name) == nil && current.Unit(name).Metadata.Deletion == nil {
			selected = append(selected, name)
		}
	}
	slices.Sort(selected)
	restored, missing, err := s.accept(selection.Result{Units: selected})
	if err != nil {
		return choice{}, err
	}
	maps.Copy(leftOut, missing)
	regrouped, err := s.states.hasRegrouped()
	if err != nil || !regrouped {
		return choice{units: restored, proof: proof, leftOut: leftOut}, err
	}
	stacks, err := chooseStacks(s.states, restored)
	return choice{units: restored, proof: proof, leftOut: leftOut, regrouped: true, stacks: stacks}, err
}

// lostWithStacks returns the Units of the target's Stacks that are deleted now, and the Units that depended on them.
func lostWithStacks(current, historic *observed.State) (map[string]omission, error) {
	edges, err := finalizer.Edges(historic)
	if err != nil {
		return nil, err
	}
	deleted := func(name string) bool {
		stack := resource.StackOf(name)
		return stack != "" && liveStack(current, stack) == nil
	}
	lost := map[string]omission{}
	for name := range schedule.New(edges).Behind(deleted) {
		lost[name] = needsDeleted
		if deleted(name) {
			lost[name] = stackDeleted
		}
	}
	return lost, nil
}

// accept divides the selected Units into those to restore and those that the target does not have. It refuses one that cannot go back.
func (s selector) accept(selected selection.Result) (restored unitSet, missing map[string]omission, _ error) {
	why := map[string]string{}
	for _, added := range selected.Added {
		why[added.Unit] = added.Why()
	}
	missing = map[string]omission{}
	for _, name := range selected.Units {
		then := s.states.historic.Unit(name)
		if then == nil {
			missing[name] = newer
			continue
		}
		if err := checkKind(s.states.current.Unit(name), then, why[name]); err != nil {
			return nil, nil, err
		}
		if s.states.canReturn(name) {
			if err := checkReturns(s.view, name); err != nil {
				return nil, nil, err
			}
		}
		restored = append(restored, name)
	}
	return restored, missing, nil
}

// stackBeingDeleted refuses the rollback of a Stack that is marked or unreadable.
func stackBeingDeleted(current *observed.State, name string) error {
	roots, err := current.Roots.All()
	root := roots.Stack(name)
	if root == nil {
		return cmp.Or(err, fmt.Errorf("the Stack %s is being deleted; roll back other Stacks", name))
	}
	return beingDeleted(name, finalizer.CancelStackRemedy(current, root.Metadata))
}

// beingDeleted refuses the rollback of a marked Unit or Stack. cancel is empty if its deletion can no longer be cancelled.
func beingDeleted(name string, cancel []remedy.Remedy) error {
	refusal := report.Explain("`%s` is being deleted, so it cannot be rolled back", name)
	if len(cancel) == 0 {
		return refusal.Advising("it is too late to keep it: let the deletion finish, and then deploy it again").Err()
	}
	return refusal.Offering(cancel...).Err()
}
