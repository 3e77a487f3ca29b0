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

// Compare shows how a Unit's payload would change, without running a tool or contacting its infrastructure.
func (w *Session) Compare(ctx context.Context, t Task) (driver.Plan, error) {
	comparer, ok := w.executor.Drivers[t.Unit.Kind].(driver.Materializer)
	if !ok {
		return driver.Plan{}, driver.ErrUnsupported
	}
	u := driver.Unit{Environment: w.scope.Environment, QualifiedName: t.Unit.Name, Kind: t.Unit.Kind, Spec: t.Unit.Spec, Log: io.Discard}
	if err := w.attachPayload(t, &u); err != nil {
		return driver.Plan{}, err
	}
	var kept keptProposal
	if t.Unit.DeliveredExternally() { // no driver plans it, so this comparison has to mark the losses of data
		u.Reviewer = &kept
	}
	plan, err := comparer.Compare(ctx, u)
	plan.Changes = kept.WithData(plan.Changes)
	return plan, err
}

// attachPayload gives a driver the data with which it compares a Unit with its deployment and with other Units: the previous spec, the
// ownership records and the payload. The payload is the set of rendered files, such as manifests, that the desired branch stores for some
// kinds.
func (w *Session) attachPayload(t Task, u *driver.Unit) (err error) {
	u.Mode.RolledBack = t.preview().RolledBack
	u.Mode.Preserve = t.Preserve
	u.Unknown = t.preview().Unknown
	u.Mode.Approximate = len(u.Unknown) > 0
	if t.receipt != nil {
		u.Previous.Spec = func(ctx context.Context) *document.Node {
			if previous := w.executor.Environments.UnitAt(ctx, t.receipt.DesiredRevision, t.receipt.Subject.QualifiedName); previous != nil {
				return previous.Spec
			}
			return nil
		}
	}
	u.Ownership = func(ctx context.Context) (driver.Ownership, error) { return w.ownership(ctx, t) }
	if !t.Unit.HasPayload() {
		return nil
	}
	u.Previous.Payloads = func(ctx context.Context) []driver.PublishedPayload { return w.publishedPayloads(ctx, t) }
	if u.Payload, err = t.view.State.Payload(t.Unit.Name); err != nil || t.preview().Published == nil {
		return err
	}
	if u.Published, err = t.Preview.Published.Payload(t.Unit.Name); u.Published == nil {
		u.Published = map[string][]byte{}
	}
	return err
}

// currentState returns the desired state and the observed commit in which a task looks up other Units. A plan uses its own view, which
// has the candidate. Other tasks fetch the heads of both branches, because other Units may have changed since the task was made.
func (w *Session) currentState(ctx context.Context, t Task) (*observed.State, *gitstate.Snapshot, error) {
	if t.Preview != nil {
		return t.view.State, t.view.Observed, nil
	}
	refs := w.scope.Refs
	heads, err := w.executor.store.Remote.Fetch(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, nil, err
	}
	if heads[refs.Desired] == nil {
		return nil, nil, fmt.Errorf("read the other Units: the branch %s does not exist", refs.Desired)
	}
	state, err := w.executor.Environments.LoadDesired(w.scope, heads[refs.Desired])
	return state, cmp.Or(heads[refs.Observed], gitstate.EmptySnapshot()), err
}

// ownership implements driver.Unit.Ownership. It describes the Unit's peers, the other Units of the same kind, so that a driver can tell
// an object that was removed from one that has moved to another Unit. An inventory lists the objects that a Unit has deployed.
func (w *Session) ownership(ctx context.Context, t Task) (result driver.Ownership, err error) {
	state, records, err := w.currentState(ctx, t)
	if err != nil {
		return result, err
	}
	self := t.Unit
	result.Deleted = func(kind, name string) bool { return len(state.Desired.FinalizedUIDs(kind, name)) > 0 }
	if result.Inventory, err = w.inventories.Read(records, self, t.predecessors()); err != nil {
		return result, err
	}
	for _, name := range state.Names() {
		u := state.Unit(name)
		if name == self.Name || u.Kind != self.Kind {
			continue
		}
		result.Peers = append(result.Peers, driver.Peer{Name: name, Spec: u.Spec, Deleting: u.Metadata.Deletion != nil, Waiting: state.Blocks[name] != "",
			Payload: func() (map[string][]byte, error) { return state.Payload(name) }})
		inventory, err := w.inventories.Read(records, u, t.view.State.Predecessors(name))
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
	result.Pending = slices.Clone(t.preview().Upstream.Pending)
	// A new Unit that waits for values has no desired document yet, but it may be about to take objects over.
	for _, name := range state.Blocks.Units() {
		if state.Unit(name) != nil {
			continue
		}
		result.Pending = append(result.Pending, name)
		if kind, spec := w.declared(t, state, name); kind == "" || kind == self.Kind {
			result.Peers = append(result.Peers, driver.Peer{Name: name, Spec: spec, Waiting: true, Payload: func() (map[string][]byte, error) { return nil, nil }})
		}
	}
	return result, nil
}

// declared returns the kind and the unresolved spec of a new Unit that waits for a reference. The desired branch may hold
// only the name of such a Unit. The kind is "" if its document is not found.
func (w *Session) declared(t Task, state *observed.State, name string) (kind string, spec *document.Node) {
	if stack := resource.StackOf(name); stack != "" {
		if roots, err := state.Roots.All(); err == nil && roots.Stack(stack) != nil {
			unit := roots.Stack(stack).ProjectedUnits().Get(path.Base(name))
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
