package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

// adopters implements driver.Unit.Adopters for one task. One commit may move an object between two Units, which run in any order.
// Git does not list the objects of a Helm release, so the Unit that loses the object has to ask the other Unit's driver.
type adopters struct {
	session *Session
	task    Task

	once    sync.Once
	pending []pendingAdopter
}

// A pendingAdopter is a Unit that has yet to deploy its next document.
type pendingAdopter struct {
	unit     *observed.Unit
	driver   driver.Adopter
	declares func() (driver.Inventory, error) // cached
}

func (a *adopters) of(ctx context.Context, id string) (map[string]driver.Inventory, error) {
	a.once.Do(func() { a.findPending(ctx) })
	found := map[string]driver.Inventory{}
	var errs []error
	for _, p := range a.pending {
		if !p.driver.MayAdopt(p.unit.Spec, id) {
			continue
		}
		inventory, err := p.declares()
		if err != nil {
			errs = append(errs, fmt.Errorf("Unit %s: %w", p.unit.Name, err))
			continue
		}
		found[p.unit.Name] = inventory
	}
	return found, errors.Join(errs...)
}

func (a *adopters) findPending(ctx context.Context) {
	state := a.task.view.State
	names := slices.Concat(state.Names(), state.Blocks.Units())
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		u := a.nextDocument(name)
		if u == nil || name == a.task.Unit.Name {
			continue
		}
		if d, ok := a.session.executor.Drivers[u.Kind].(driver.Adopter); ok {
			declares := sync.OnceValues(func() (driver.Inventory, error) { return a.ask(ctx, d, u) })
			a.pending = append(a.pending, pendingAdopter{u, d, declares})
		}
	}
}

// ask has a Unit's driver list its objects, in a read-only task.
func (a *adopters) ask(ctx context.Context, d driver.Adopter, other *observed.Unit) (inventory driver.Inventory, err error) {
	t := newTask(&a.task.view, report.Verify, other)
	t.checkout = a.session.executor.checkoutVersion(ctx, t)
	err = a.session.callDriver(ctx, t, nil, func(ctx context.Context, _ driver.Driver, u driver.Unit) (err error) {
		u.Log = io.Discard
		inventory, err = d.Declares(ctx, u)
		return err
	})
	return inventory, err
}

// nextDocument returns the document that a Unit has yet to deploy, or nil.
func (a *adopters) nextDocument(name string) *observed.Unit {
	state := a.task.view.State
	u := state.Unit(name)
	switch {
	case u != nil && u.Metadata.Deletion != nil:
		return nil
	case state.Blocks[name] != "":
		return a.draft(name, u)
	}
	if deployed, _ := state.Deployed(name, u.Blob); deployed { // with an unreadable Receipt, it counts as pending
		return nil
	}
	return u
}

// draft approximates the next document of a Unit that waits for a value, such as a new image. It has the declared settings and the
// files of the run. References keep their values in current, which may be nil, or else become placeholders.
func (a *adopters) draft(name string, current *observed.Unit) *observed.Unit {
	kind, declared := a.session.declared(a.task, a.task.view.State, name)
	if kind == "" {
		return current
	}
	last := document.NewMap()
	if current != nil {
		last = current.Spec
	}
	spec := declared
	_ = expression.Walk("", declared, func(ref *expression.Reference) error { // the build has reported invalid references
		value, _ := last.At(ref.At) // nil for a new reference
		spec = spec.WithAt(ref.At, cmp.Or(value, document.NewString(expression.Placeholder)))
		return nil
	})
	if source := spec.Get("source"); !source.IsNull() {
		revisionOf := func(spec *document.Node) string { return spec.Path("source", "revision").Str() }
		revision := cmp.Or(revisionOf(spec), a.task.SourceRevision, revisionOf(a.task.Unit.Spec), revisionOf(last))
		spec = spec.With("source", source.With("revision", document.NewString(revision)))
	}
	return &observed.Unit{Name: name, Unit: &resource.Unit{Kind: kind, Spec: spec}}
}
