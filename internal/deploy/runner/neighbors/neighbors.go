// Package neighbors tells a driver about the other Units of its environment. One commit may move an object between two Units, which run
// in any order. Git does not list the objects of a Helm release, so the Unit that loses the object has to ask the other Unit's driver. The
// package only reads, and leaves that call to an Asker.
package neighbors

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/previous"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Directory has what the runs on one environment share. It is safe for concurrent use.
type Directory struct {
	scope   *environment.Scope
	drivers driver.Registry
	// findUnpublished may be nil.
	findUnpublished UnpublishedFinder
	askDriver       Asker

	inventories journal.Inventories
	// declaredObjects holds the driver.Inventory of each neighbor that has been asked, by its name and spec.
	declaredObjects sync.Map
	// authoredUnits reads the environment's Unit documents once, and projectUnits the Units and Stacks of all environments.
	authoredUnits func() map[string]*resource.AuthoredUnit
	projectUnits  func() []environment.AuthoredUnit
}

// An Asker has the driver of a Unit of a view list its objects, in a call that only reads.
type Asker func(ctx context.Context, view *environment.View, d driver.Adopter, other Document) (driver.Inventory, error)

// An UnpublishedFinder compares the documents of a source commit with a view.
type UnpublishedFinder func(ctx context.Context, view *environment.View, commit string) UnpublishedDocuments

// NewDirectory returns the Directory of a view's environment, whose documents are in tree.
func NewDirectory(view *environment.View, tree *authored.Tree, drivers driver.Registry, find UnpublishedFinder, ask Asker) *Directory {
	units := func() map[string]*resource.AuthoredUnit {
		return authored.Units(tree, authored.UnitsOf(view.Project.EnvironmentsPath, view.Environment))
	}
	return &Directory{scope: view.Scope, drivers: drivers, findUnpublished: find, askDriver: ask, authoredUnits: sync.OnceValue(units),
		projectUnits: sync.OnceValue(func() []environment.AuthoredUnit { return projectUnitsIn(tree, view) })}
}

// A Subject is one run of a Unit, whose neighbors are read.
type Subject struct {
	previous.Reader
	// IsPreview is set if the view holds a state that is not published. Pending is then driver.Upstream.Pending.
	IsPreview bool
	Pending   []string
	// SourceRevision and Declarations are the commit and the Units of the documents that the run applies, if any.
	SourceRevision string
	Declarations   []desired.Declaration
	// DocumentsRevision is the commit of the documents that the run applies or plans, also if they are promoted ones, or "".
	DocumentsRevision string
}

// Around returns the driver.Neighborhood of a call that runs in ctx. It finds each list once.
func (d *Directory) Around(ctx context.Context, s Subject) driver.Neighborhood {
	f := finder{d, s}
	known := s.Action != report.Verify
	once := func(find func(context.Context) []driver.Neighbor) func() []driver.Neighbor {
		if !known {
			return func() []driver.Neighbor { return nil }
		}
		return sync.OnceValue(func() []driver.Neighbor { return find(ctx) })
	}
	return neighborhood{f, known, once(f.list), once(f.findInGit), once(f.findEarlier), sync.OnceValue(f.hasLaterCommand)}
}

type neighborhood struct {
	finder
	known                      bool
	next, unpublished, earlier func() []driver.Neighbor
	commandFollows             func() bool
}

func (n neighborhood) Neighbors() ([]driver.Neighbor, bool) { return n.next(), n.known }
func (n neighborhood) Unpublished() []driver.Neighbor       { return n.unpublished() }
func (n neighborhood) Earlier() []driver.Neighbor           { return n.earlier() }
func (n neighborhood) CommandFollows() bool                 { return n.commandFollows() }

// A finder finds the neighbors of one Subject.
type finder struct {
	*Directory
	Subject
}

// A Document is a version of another Unit. Its Unit is nil if there is none.
type Document struct {
	*observed.Unit
	State driver.NeighborState
	// Guessed is driver.Unit.Guessed. Only a draft has any.
	Guessed []string
}

func (f finder) list(context.Context) (all []driver.Neighbor) {
	state := f.View.State
	names := slices.Concat(state.Names(), state.Blocks.Units())
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		next := f.nextDocument(name)
		if next.Unit == nil || name == f.Unit.Name {
			continue
		}
		if _, ok := f.drivers[next.Kind].(driver.Adopter); ok {
			all = append(all, f.neighbor(next))
		}
	}
	return all
}

// neighbor returns the Neighbor for a document.
func (f finder) neighbor(other Document) driver.Neighbor {
	mentions := func(ctx context.Context, name string) bool {
		return NameSearch{f.Checkouts}.mentions(ctx, desired.Rendering{Kind: other.Kind, Spec: other.Spec, Source: other.Source()}, name)
	}
	return driver.Neighbor{Name: other.Name, Kind: other.Kind, Spec: other.Spec, State: other.State, Declares: f.declaresOf(other),
		Mentions: mentions, Payload: func() (map[string][]byte, error) { return f.View.State.Payload(other.Name) }}
}

// declaresOf returns driver.Neighbor.Declares. The Directory caches an answer, and the Neighbor a failure, which may be the run's own
// timeout.
func (f finder) declaresOf(other Document) func(context.Context, string) (driver.Inventory, error) {
	var once sync.Once
	var inventory driver.Inventory
	var err error
	return func(ctx context.Context, id string) (driver.Inventory, error) {
		d, adopts := f.drivers[other.Kind].(driver.Adopter)
		if !adopts || !d.MayDeclare(other.Spec, id) {
			return driver.Inventory{}, nil
		}
		once.Do(func() { inventory, err = f.ask(ctx, d, other) })
		return inventory, err
	}
}

// ask has a Unit's driver list its objects, unless an earlier run has.
func (f finder) ask(ctx context.Context, d driver.Adopter, other Document) (inventory driver.Inventory, err error) {
	key := other.Name + " " + document.Digest(other.Spec)
	cached, _ := f.declaredObjects.Load(key)
	if known, ok := cached.(driver.Inventory); ok {
		return known, nil
	}
	inventory, err = f.askDriver(ctx, f.View, d, other)
	if err == nil {
		f.declaredObjects.Store(key, inventory)
	}
	return inventory, err
}

// nextDocument returns the document that a Unit runs next, or none if it is marked for deletion.
func (f finder) nextDocument(name string) Document {
	state := f.View.State
	u := state.Unit(name)
	switch {
	case u != nil && u.Metadata.Deletion != nil:
		return Document{}
	case state.Blocks[name] != "":
		return f.waitingDraft(name, u)
	}
	if deployed, _ := state.Deployed(name, u.Blob); deployed { // with an unreadable Receipt, it counts as pending
		return Document{Unit: u, State: driver.NeighborDeployed}
	}
	return Document{Unit: u, State: driver.NeighborPending}
}

// isNext reports whether a Unit runs a spec next.
func (f finder) isNext(name string, spec *document.Node) bool {
	state := f.View.State
	if state.Unit(name) == nil && state.Blocks[name] == "" {
		return false
	}
	next := f.nextDocument(name)
	return next.Unit != nil && document.Equal(next.Spec, spec)
}

// waitingDraft approximates the next document of a Unit that waits for a value, such as a new image. It has the declared settings and
// the files of the run. current may be nil.
func (f finder) waitingDraft(name string, current *observed.Unit) Document {
	kind, declared := f.declared(f.View.State, name)
	if kind == "" {
		return Document{Unit: current, State: driver.NeighborWaiting}
	}
	revisionOf := func(spec *document.Node) string { return spec.Path("source", "revision").Str() }
	revision := cmp.Or(revisionOf(declared), f.SourceRevision, revisionOf(f.Unit.Spec), revisionOf(specOf(current)))
	u, guessed := draft(name, kind, declared, current, revision)
	return Document{Unit: u, State: driver.NeighborWaiting, Guessed: guessed}
}

// draft returns a Unit with declared settings and the files of a revision, and the JSON Pointers of its references. These keep their values
// in current, which may be nil, or else become placeholders.
func draft(name, kind string, declared *document.Node, current *observed.Unit, revision string) (_ *observed.Unit, guessed []string) {
	spec := declared
	_ = expression.Walk("", declared, func(ref *expression.Reference) error { // the build has reported invalid references
		value, _ := specOf(current).At(ref.At) // nil for a new reference
		spec = spec.WithAt(ref.At, cmp.Or(value, document.NewString(expression.Placeholder)))
		guessed = append(guessed, ref.At)
		return nil
	})
	if source := spec.Get("source"); !source.IsNull() {
		spec = spec.With("source", source.With("revision", document.NewString(revision)))
	}
	return &observed.Unit{Name: name, Unit: &resource.Unit{Kind: kind, Spec: spec}}, guessed
}

// specOf returns the spec of a Unit, or an empty one for nil.
func specOf(u *observed.Unit) *document.Node {
	if u == nil {
		return document.NewMap()
	}
	return u.Spec
}
