package runner

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Candidate is the unpublished state against which a plan runs.
type Candidate struct {
	State    *observed.State
	Observed *gitstate.Snapshot
}

// Compare shows how a Unit's payload would change, without running a tool or contacting its infrastructure.
func (w *Session) Compare(ctx context.Context, t Task) (driver.Plan, error) {
	comparer, ok := w.executor.Drivers[t.Unit.Kind].(driver.Materializer)
	if !ok {
		return driver.Plan{}, driver.ErrUnsupported
	}
	u := driver.Unit{Environment: w.scope.Environment, QualifiedName: t.Unit.Name, Kind: t.Unit.Kind, Spec: t.Unit.Spec, Log: io.Discard}
	if err := w.attachPayload(ctx, t, &u); err != nil {
		return driver.Plan{}, err
	}
	return comparer.Compare(ctx, u)
}

// attachPayload gives a driver the Unit's history, the records of what other Units own, and its rendered files if it has any.
func (w *Session) attachPayload(ctx context.Context, t Task, u *driver.Unit) error {
	u.RolledBack = t.RolledBack
	if t.Receipt != nil {
		u.PreviousSpec = func(ctx context.Context) *document.Node {
			if previous := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name); previous != nil {
				return previous.Spec
			}
			return nil
		}
	}
	u.Ownership = func(ctx context.Context) (driver.Ownership, error) { return w.ownership(ctx, t) }
	if t.Unit.Spec.Get("materialization").IsNull() {
		return nil
	}
	if u.Payload, u.Published = t.Payload, t.Published; u.Payload != nil {
		return nil
	}
	current, err := w.currentState(ctx, t) // the task of a teardown has no payload; a marked Unit's cannot change
	if err != nil {
		return err
	}
	u.Payload, err = current.State.Payload(t.Unit.Name)
	return err
}

// currentState returns a plan's candidate, or else the heads of the branches.
func (w *Session) currentState(ctx context.Context, t Task) (*Candidate, error) {
	if t.Candidate != nil {
		return t.Candidate, nil
	}
	refs := w.scope.Refs
	heads, err := w.executor.store.Remote.Fetch(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, err
	}
	if heads[refs.Desired] == nil {
		return nil, fmt.Errorf("read the other Units: the branch %s does not exist", refs.Desired)
	}
	state, err := w.executor.Environments.LoadDesired(w.scope, heads[refs.Desired])
	return &Candidate{State: state, Observed: cmp.Or(heads[refs.Observed], gitstate.EmptySnapshot())}, err
}

// ownership implements driver.Unit.Ownership.
func (w *Session) ownership(ctx context.Context, t Task) (o driver.Ownership, err error) {
	current, err := w.currentState(ctx, t)
	if err != nil {
		return o, err
	}
	state, self := current.State, t.Unit
	o.Deleted = func(name string) bool { return len(state.Desired.FinalizedUIDs(self.Kind, name)) > 0 }
	if o.Inventory, err = w.inventories.Read(current.Observed, self); err != nil {
		return o, err
	}
	for _, name := range state.Names() {
		u := state.Unit(name)
		if name == self.Name || u.Kind != self.Kind {
			continue
		}
		o.Peers = append(o.Peers, driver.Peer{Name: name, Spec: u.Spec, Deleting: u.Metadata.Deletion != nil, Waiting: state.Blocks[name] != "",
			Payload: func() (map[string][]byte, error) { return state.Payload(name) }})
		inventory, err := w.inventories.Read(current.Observed, u)
		if err != nil {
			return o, err
		}
		if inventory == nil {
			continue
		}
		o.Peers[len(o.Peers)-1].Location = inventory.Location
		for _, entry := range inventory.Entries {
			if slices.Contains(entry.Heirs, self.Name) {
				o.Inherited = append(o.Inherited, driver.Inventory{Location: inventory.Location, Entries: []driver.InventoryEntry{entry}})
			}
		}
	}
	if t.Candidate != nil {
		o.Pending = slices.DeleteFunc(self.Producers(), func(name string) bool {
			status, err := state.Status(name)
			return err == nil && status.Condition == observed.Clean
		})
	}
	for _, name := range state.Blocks.Units() {
		if state.Unit(name) != nil {
			continue
		}
		o.Pending = append(o.Pending, name)
		if kind, spec := w.declared(t, state, name); kind == "" || kind == self.Kind {
			o.Peers = append(o.Peers, driver.Peer{Name: name, Spec: spec, Waiting: true, Payload: func() (map[string][]byte, error) { return nil, nil }})
		}
	}
	return o, nil
}

// declared returns the kind and unresolved spec of a new Unit that waits, of which the desired branch may hold only the name.
// The kind is "" if its document is not found.
func (w *Session) declared(t Task, state *observed.State, name string) (kind string, spec *document.Node) {
	if stack := resource.StackOf(name); stack != "" {
		if roots, err := state.Roots.All(); err == nil && roots["Stack "+stack] != nil {
			unit := roots["Stack "+stack].Spec.Path("structuralProjection", "units", path.Base(name))
			return unit.Get("kind").Str(), unit.Get("spec")
		}
		return "", nil
	}
	for _, d := range t.Declarations {
		if d.Name() == name && d.Unit != nil {
			return d.Unit.Kind, d.Unit.Spec
		}
	}
	if u := w.authoredUnits()[name]; u != nil {
		return u.Kind, u.Spec
	}
	return "", nil
}
