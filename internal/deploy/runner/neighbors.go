package runner

import (
	"cmp"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// neighbors implements driver.Unit.Neighbors and Unpublished for one task. One commit may move an object between two Units, which run in
// any order. Git does not list the objects of a Helm release, so the Unit that loses the object has to ask the other Unit's driver.
type neighbors struct {
	session *Session
	task    Task
}

func (a neighbors) list() (all []driver.Neighbor) {
	state := a.task.view.State
	names := slices.Concat(state.Names(), state.Blocks.Units())
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		u, progress := a.nextDocument(name)
		if u == nil || name == a.task.Unit.Name {
			continue
		}
		if d, ok := a.session.executor.Drivers[u.Kind].(driver.Adopter); ok {
			all = append(all, driver.Neighbor{Name: name, Kind: u.Kind, Spec: u.Spec, State: progress, Declares: a.declaresOf(d, u)})
		}
	}
	return all
}

// declaresOf returns driver.Neighbor.Declares. The session caches an answer, and the task a failure, which may be the task's own
// timeout.
func (a neighbors) declaresOf(d driver.Adopter, other *observed.Unit) func(context.Context, string) (driver.Inventory, error) {
	var once sync.Once
	var inventory driver.Inventory
	var err error
	return func(ctx context.Context, id string) (driver.Inventory, error) {
		if !d.MayDeclare(other.Spec, id) {
			return driver.Inventory{}, nil
		}
		once.Do(func() { inventory, err = a.ask(ctx, d, other) })
		return inventory, err
	}
}

// ask has a Unit's driver list its objects, in a read-only task.
func (a neighbors) ask(ctx context.Context, d driver.Adopter, other *observed.Unit) (inventory driver.Inventory, err error) {
	key := other.Name + " " + document.Digest(other.Spec)
	cached, _ := a.session.declaredObjects.Load(key)
	if known, ok := cached.(driver.Inventory); ok {
		return known, nil
	}
	t := newTask(&a.task.view, report.Verify, other)
	t.checkout = a.session.executor.checkoutVersion(ctx, t)
	err = a.session.callDriver(ctx, t, nil, func(ctx context.Context, _ driver.Driver, u driver.Unit) (err error) {
		u.Log = io.Discard
		inventory, err = d.Declares(ctx, u)
		return err
	})
	if err == nil {
		a.session.declaredObjects.Store(key, inventory)
	}
	return inventory, err
}

// nextDocument returns the document that a Unit runs next, or nil if it is marked for deletion.
func (a neighbors) nextDocument(name string) (*observed.Unit, driver.NeighborState) {
	state := a.task.view.State
	u := state.Unit(name)
	switch {
	case u != nil && u.Metadata.Deletion != nil:
		return nil, driver.NeighborPending
	case state.Blocks[name] != "":
		return a.waitingDraft(name, u), driver.NeighborWaiting
	}
	if deployed, _ := state.Deployed(name, u.Blob); deployed { // with an unreadable Receipt, it counts as pending
		return u, driver.NeighborDeployed
	}
	return u, driver.NeighborPending
}

// waitingDraft approximates the next document of a Unit that waits for a value, such as a new image. It has the declared settings and
// the files of the run. current may be nil.
func (a neighbors) waitingDraft(name string, current *observed.Unit) *observed.Unit {
	kind, declared := a.session.declared(a.task, a.task.view.State, name)
	if kind == "" {
		return current
	}
	revisionOf := func(spec *document.Node) string { return spec.Path("source", "revision").Str() }
	revision := cmp.Or(revisionOf(declared), a.task.SourceRevision, revisionOf(a.task.Unit.Spec), revisionOf(specOf(current)))
	return draft(name, kind, declared, current, revision)
}

// draft returns a Unit with declared settings and the files of a revision. References keep their values in current, which may be nil, or
// else become placeholders.
func draft(name, kind string, declared *document.Node, current *observed.Unit, revision string) *observed.Unit {
	spec := declared
	_ = expression.Walk("", declared, func(ref *expression.Reference) error { // the build has reported invalid references
		value, _ := specOf(current).At(ref.At) // nil for a new reference
		spec = spec.WithAt(ref.At, cmp.Or(value, document.NewString(expression.Placeholder)))
		return nil
	})
	if source := spec.Get("source"); !source.IsNull() {
		spec = spec.With("source", source.With("revision", document.NewString(revision)))
	}
	return &observed.Unit{Name: name, Unit: &resource.Unit{Kind: kind, Spec: spec}}
}

// specOf returns the spec of a Unit, or an empty one for nil.
func specOf(u *observed.Unit) *document.Node {
	if u == nil {
		return document.NewMap()
	}
	return u.Spec
}
