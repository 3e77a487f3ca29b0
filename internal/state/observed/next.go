package observed

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A DiffableTree tree can list its differences from some other trees without a full comparison.
type DiffableTree interface {
	Differences(before Tree) (differences []gitstate.Difference, ok bool)
}

// Next returns the State at newer commits, and does not modify before. A run moves to a new State after every Receipt and
// publication, so Next decodes only the files that differ, and shares everything else with before. If it cannot list the
// differences, it reads everything as Load does.
func Next(before *State, desired, observed Plane) (*State, error) {
	s, err := readChanges(before, desired, observed)
	if err != nil {
		return nil, err
	}
	s.ServiceUnits = before.ServiceUnits
	s.external = before.external
	return s, nil
}

// A transition builds the State next from the State before. The two share their maps until a change forces a copy. touched collects
// the Units that may differ, for State.Touched.
type transition struct {
	before, next *State
	touched      map[string]bool
}

// readChanges builds the next State from the files that differ. It falls back to Load if they are not known.
func readChanges(before *State, desired, observed Plane) (*State, error) {
	if before.id == nil || before.Desired.Ref != desired.Ref || before.Observed.Ref != observed.Ref {
		return Load(desired, observed, before.cache)
	}
	inDesired, known := Differences(before.Desired.Tree, desired.Tree)
	inObserved, alsoKnown := Differences(before.Observed.Tree, observed.Tree)
	if !known || !alsoKnown {
		return Load(desired, observed, before.cache)
	}
	s := &State{Desired: desired, Observed: observed, Environment: before.Environment, Blocks: before.Blocks,
		units: before.units, receipts: before.receipts, opaque: before.opaque, cache: before.cache, outdated: before.outdated,
		Roots: before.Roots.next(desired, inDesired), derived: &derived{id: new(int)}}
	t := transition{before, s, map[string]bool{}}
	if err := t.nextDesired(inDesired); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	t.nextObserved(inObserved)
	t.inherit()
	return s, nil
}

// Differences returns the files that differ between two trees. ok is false if that needs a full comparison.
func Differences(before, after Tree) (differences []gitstate.Difference, ok bool) {
	if a, ok := after.(DiffableTree); ok {
		return a.Differences(before)
	}
	b, ok := before.(*gitstate.Snapshot)
	a, also := after.(*gitstate.Snapshot)
	if !ok || !also {
		return nil, false
	}
	return a.Since(b), true
}

// nextDesired applies the changes of the desired branch: to Units, cleanup roots and transition blocks.
func (t transition) nextDesired(differences []gitstate.Difference) error {
	cleanupChanged := false
	blocksChanged := false
	names := map[string]bool{}
	for _, d := range differences {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok {
			names[name] = true
		}
		touchBelow(t.touched, d.Path, resource.MaterializedPath+"/")
		if name, ok := resource.QualifiedNameOf(d.Path, resource.CleanupPath); ok {
			cleanupChanged = true
			t.touched[name] = true
		}
		blocksChanged = blocksChanged || d.Path == resource.BlocksPath
	}
	if len(names) > 0 {
		t.next.units = maps.Clone(t.before.units)
		maps.Copy(t.touched, names)
	}
	// An edit may change a Unit's format. So drop each affected Unit, read the changed files, and put back the unchanged ones.
	for name := range names {
		delete(t.next.units, name)
	}
	for _, d := range differences {
		name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath)
		if !ok || d.After == "" {
			continue
		}
		if err := t.readUnit(name, d); err != nil {
			return err
		}
	}
	for name := range names {
		if err := t.keepUnit(name); err != nil {
			return err
		}
	}
	switch {
	case cleanupChanged:
		if err := t.next.loadControl(); err != nil {
			return err
		}
	case blocksChanged:
		if err := t.next.loadBlocks(); err != nil {
			return err
		}
	}
	if blocksChanged {
		t.touchChangedBlocks()
	}
	return nil
}

// touchChangedBlocks marks the Units whose transition block was added, changed or removed.
func (t transition) touchChangedBlocks() {
	for name, reason := range t.next.Blocks {
		if was, ok := t.before.Blocks[name]; !ok || was != reason {
			t.touched[name] = true
		}
	}
	for name := range t.before.Blocks {
		if _, ok := t.next.Blocks[name]; !ok {
			t.touched[name] = true
		}
	}
}

// readUnit reads a changed document of a Unit.
func (t transition) readUnit(name string, d gitstate.Difference) error {
	if !d.Mode.IsRegular() {
		return &document.Error{File: d.Path, Message: "is not a regular file", Fix: "remove it from the desired ref"}
	}
	if other := t.next.units[name]; other != nil {
		return duplicate(other, &Unit{Path: d.Path})
	}
	u := &Unit{Name: name, Path: d.Path, Blob: d.After}
	if err := u.load(t.next.Desired.Tree, nil); err != nil { // only Load uses the cache
		return err
	}
	t.next.units[name] = u
	return nil
}

func duplicate(a, b *Unit) error {
	return &resource.DuplicateRepresentationError{Paths: slices.Sorted(slices.Values([]string{a.Path, b.Path}))}
}

// keepUnit puts back a Unit that nextDesired has dropped although its file is unchanged. That happens if the changed file was
// another format of the same name, such as db.json beside db.yaml. It is an error if both files exist now.
func (t transition) keepUnit(name string) error {
	old := t.before.units[name]
	if old == nil {
		return nil
	}
	if now := t.next.units[name]; now != nil && now.Path == old.Path {
		return nil
	}
	for _, f := range t.next.Desired.Tree.Files(old.Path) {
		if f.Path != old.Path || f.Blob != old.Blob {
			continue
		}
		if now := t.next.units[name]; now != nil {
			return duplicate(old, now)
		}
		t.next.units[name] = old
	}
	return nil
}

// nextObserved applies the changes of the observed branch. It indexes the changed Receipts again, for decoding on first use.
func (t transition) nextObserved(differences []gitstate.Difference) {
	names := map[string]bool{}
	for _, d := range differences {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok {
			names[name] = true
		}
		if name, ok := resource.QualifiedNameOf(d.Path, resource.DeploymentsPath); ok {
			names[name] = true
		}
		if name, ok := resource.QualifiedNameOf(d.Path, resource.AttemptsPath); ok {
			t.touched[name] = true
		}
		touchBelow(t.touched, d.Path, resource.ArtifactsPath+"/")
	}
	maps.Copy(t.touched, names)
	// Of a Receipt in two formats, the one for the Unit's document is used. A change of that document can alter the choice.
	for name := range t.touched {
		if r := t.before.receipts[name]; r != nil && len(r.paths) > 1 {
			names[name] = true
		}
	}
	if len(names) == 0 {
		return
	}
	t.next.receipts = maps.Clone(t.before.receipts)
	for name := range names {
		delete(t.next.receipts, name)
		for _, path := range slices.Sorted(slices.Values(resource.Representations(resource.UnitsPath + "/" + name))) { // the order of Files
			for _, f := range t.next.Observed.Tree.Files(path) {
				if f.Path == path {
					t.next.receipts.add(name, f)
				}
			}
		}
	}
}

// touchBelow adds to touched the Unit that owns a file in a collection such as artifacts/. The path artifacts/a/b/c may belong to
// the Unit "a" or to the Unit "a/b", so both are added.
func touchBelow(touched map[string]bool, path, collection string) {
	below, ok := strings.CutPrefix(path, collection)
	if !ok {
		return
	}
	first, rest, _ := strings.Cut(below, "/")
	touched[first] = true
	if second, _, ok := strings.Cut(rest, "/"); ok {
		touched[first+"/"+second] = true
	}
}

// inherit records the previous State in the lineage, and takes over its indexes and cached statuses as far as the touched Units
// leave them valid.
func (t transition) inherit() {
	t.next.lineage = append(slices.Clone(t.before.lineage), ancestor{t.before.id, slices.Sorted(maps.Keys(t.touched))})
	t.next.lineage = t.next.lineage[max(0, len(t.next.lineage)-maxLineage):]
	t.before.derivedMu.Lock()
	defer t.before.derivedMu.Unlock()
	namesChanged := false
	touchesMarked := false
	for name := range t.touched {
		old, now := t.before.units[name], t.next.units[name]
		namesChanged = namesChanged || (old == nil) != (now == nil)
		touchesMarked = touchesMarked || isMarked(old) || isMarked(now)
	}
	if !namesChanged {
		t.next.names = t.before.names
	}
	if !touchesMarked {
		t.next.deleting = t.before.deleting
		t.next.deletingKnown = t.before.deletingKnown
	}
	if t.before.consumers != nil {
		t.next.consumers = t.before.consumers
		copied := false
		for name := range t.touched {
			copied = t.updateConsumers(name, copied)
		}
	}
	t.before.statusMu.Lock()
	defer t.before.statusMu.Unlock()
	t.next.statuses = maps.Clone(t.before.statuses)
	for name := range t.touched {
		delete(t.next.statuses, name)
	}
}

// isMarked reports whether a Unit, which may be nil, is marked for deletion.
func isMarked(u *Unit) bool { return u != nil && u.Metadata.Deletion != nil }

// updateConsumers updates the consumer index for one Unit. The index is shared with the previous State until the first write copies
// it. copied says whether that has happened, and the result is its new value.
func (t transition) updateConsumers(name string, copied bool) bool {
	var old, now []string
	if u := t.before.units[name]; u != nil {
		old = u.producers
	}
	if u := t.next.units[name]; u != nil {
		now = u.producers
	}
	if slices.Equal(old, now) {
		return copied
	}
	if !copied {
		t.next.consumers = maps.Clone(t.before.consumers)
	}
	for _, p := range old {
		t.next.consumers[p] = slices.DeleteFunc(slices.Clone(t.next.consumers[p]), func(c string) bool { return c == name })
	}
	for _, p := range now {
		list := slices.Clone(t.next.consumers[p])
		if at, there := slices.BinarySearch(list, name); !there {
			list = slices.Insert(list, at, name)
		}
		t.next.consumers[p] = list
	}
	return true
}

// ChangedUnits returns the Units whose documents differ between two desired commits, sorted.
func ChangedUnits(before, after *gitstate.Snapshot) (names []string) {
	for _, d := range after.Since(before) {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok && d.Before != d.After {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
