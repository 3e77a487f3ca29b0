package neighbors

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// currentState returns the desired state and the observed commit in which a run looks up other Units. A plan uses its own view, which
// has the candidate. Other runs fetch the heads of both branches, because other Units may have changed since the view was read.
func (f finder) currentState(ctx context.Context) (*observed.State, *gitstate.Snapshot, error) {
	if f.IsPreview {
		return f.View.State, f.View.Observed, nil
	}
	refs := f.scope.Refs
	heads, err := f.Environments.Store.Remote.Fetch(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, nil, err
	}
	if heads[refs.Desired] == nil {
		return nil, nil, fmt.Errorf("read the other Units: the branch %s does not exist", refs.Desired)
	}
	state, err := f.Environments.LoadDesired(f.scope, heads[refs.Desired])
	return state, cmp.Or(heads[refs.Observed], gitstate.EmptySnapshot()), err
}

// Ownership implements driver.Neighborhood. It describes the Unit's peers, the other Units of the same kind, so that a driver can tell
// an object that was removed from one that has moved to another Unit. An inventory lists the objects that a Unit has deployed.
func (f finder) Ownership(ctx context.Context) (result driver.Ownership, err error) {
	state, records, err := f.currentState(ctx)
	if err != nil {
		return result, err
	}
	self := f.Unit
	result.Deleted = func(kind, name string) bool { return len(state.Desired.FinalizedUIDs(kind, name)) > 0 }
	if result.Inventory, err = f.inventories.Read(records, self, f.View.State.Predecessors(self.Name)); err != nil {
		return result, err
	}
	for _, name := range state.Names() {
		u := state.Unit(name)
		if name == self.Name || u.Kind != self.Kind {
			continue
		}
		result.Peers = append(result.Peers, f.peer(state, u))
		inventory, err := f.inventories.Read(records, u, f.View.State.Predecessors(name))
		if err != nil {
			return result, err
		}
		if inventory == nil {
			continue
		}
		result.Peers[len(result.Peers)-1].Location = inventory.Location
		for _, entry := range inventory.Entries {
			if slices.Contains(entry.Heirs, self.Name) {
				result.Inherited = append(result.Inherited, driver.Inventory{Location: inventory.Location, Entries: []driver.InventoryEntry{entry}})
			}
		}
	}
	result.Pending = slices.Clone(f.Pending)
	// A new Unit that waits for values has no desired document yet, but it may be about to take objects over.
	for _, name := range state.Blocks.Units() {
		if state.Unit(name) != nil {
			continue
		}
		result.Pending = append(result.Pending, name)
		if kind, spec := f.declared(state, name); kind == "" || kind == self.Kind {
			result.Peers = append(result.Peers, f.peer(state, &observed.Unit{Name: name, Unit: &resource.Unit{Kind: kind, Spec: spec}}))
		}
	}
	return result, nil
}

// peer returns the Neighbor for a Unit of the current state, or for a new one that waits.
func (f finder) peer(state *observed.State, u *observed.Unit) driver.Neighbor {
	n := f.neighbor(Document{Unit: u, State: driver.NeighborDesired})
	if state.Unit(u.Name) == nil || state.Blocks[u.Name] != "" {
		n.State = driver.NeighborWaiting
	}
	n.Deleting = u.Metadata.Deletion != nil
	n.Payload = func() (map[string][]byte, error) { return state.Payload(u.Name) }
	return n
}

// declared returns the kind and the unresolved spec of a new Unit that waits for a reference. The desired branch may hold
// only the name of such a Unit. The kind is "" if its document is not found.
func (f finder) declared(state *observed.State, name string) (kind string, spec *document.Node) {
	if stack := resource.StackOf(name); stack != "" {
		if roots, err := state.Roots.All(); err == nil && roots.Stack(stack) != nil {
			unit := roots.Stack(stack).ProjectedUnits().Get(path.Base(name))
			return unit.Get("kind").Str(), unit.Get("spec")
		}
		return "", nil
	}
	for _, d := range f.Declarations {
		if d.Name() == name && d.Unit != nil {
			return d.Unit.Kind, d.Unit.Spec
		}
	}
	if u := f.authoredUnits()[name]; u != nil {
		return u.Kind, u.Spec
	}
	return "", nil
}

// hasLaterCommand implements driver.Neighborhood.CommandFollows.
func (f finder) hasLaterCommand() bool {
	state := f.View.State
	isLaterCommand := func(name string) bool {
		other := state.Unit(name)
		runsScript := other != nil && other.Metadata.Deletion == nil && f.drivers.Capabilities(other.Kind).RunsFiles
		return runsScript && slices.ContainsFunc(selection.Desired(state, name).Producers, func(producer string) bool {
			return state.PresentName(producer) == f.Unit.Name
		})
	}
	return slices.ContainsFunc(state.Names(), isLaterCommand)
}
