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

// A Differing tree tells what differs from another one without looking at all of either; ok is false when it cannot.
type Differing interface {
	Differences(before Tree) (differences []gitstate.Difference, ok bool)
}

// Next reads the planes as they are now, given what they were: only what differs is read, and what was derived from the rest
// stays. Where the differences are not known it is as Load. The State before stays as it is.
func Next(before *State, desired, observed Plane) (*State, error) {
	s, err := readChanges(before, desired, observed)
	if err == nil {
		s.external.Store(before.external.Load())
	}
	return s, err
}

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
		derived: derived{id: new(int)}}
	touched := map[string]bool{}
	if err := s.nextDesired(before, inDesired, touched); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	s.nextObserved(before, inObserved, touched)
	s.inherit(before, touched)
	s.inheritRoots(before, inDesired)
	return s, nil
}

// Differences are the files that differ between two trees; ok is false when they are not known without reading both.
func Differences(before, after Tree) (differences []gitstate.Difference, ok bool) {
	if a, ok := after.(Differing); ok {
		return a.Differences(before)
	}
	b, ok := before.(*gitstate.Snapshot)
	a, also := after.(*gitstate.Snapshot)
	if !ok || !also {
		return nil, false
	}
	return a.Since(b), true
}

func (s *State) nextDesired(before *State, differences []gitstate.Difference, touched map[string]bool) error {
	control, blocks := false, false
	names := map[string]bool{}
	for _, d := range differences {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok {
			names[name] = true
		}
		touchBelow(touched, d.Path, resource.MaterializedPath+"/")
		if name, ok := resource.QualifiedNameOf(d.Path, resource.CleanupPath); ok {
			control, touched[name] = true, true
		}
		blocks = blocks || d.Path == resource.BlocksPath
	}
	if len(names) > 0 {
		s.units = maps.Clone(before.units)
		maps.Copy(touched, names)
	}
	// A Unit is read from its whole set of files: an edit may change the format, and two representations are a fault.
	for name := range names {
		delete(s.units, name)
	}
	for _, d := range differences {
		name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath)
		if !ok || d.After == "" {
			continue
		}
		if err := s.readUnit(name, d); err != nil {
			return err
		}
	}
	for name := range names {
		if err := s.keepUnit(before, name, differences); err != nil {
			return err
		}
	}
	switch {
	case control:
		if err := s.loadControl(); err != nil {
			return err
		}
	case blocks:
		if err := s.loadBlocks(); err != nil {
			return err
		}
	}
	if blocks {
		for name, reason := range s.Blocks {
			if was, ok := before.Blocks[name]; !ok || was != reason {
				touched[name] = true
			}
		}
		for name := range before.Blocks {
			if _, ok := s.Blocks[name]; !ok {
				touched[name] = true
			}
		}
	}
	return nil
}

// readUnit reads a changed document of a Unit.
func (s *State) readUnit(name string, d gitstate.Difference) error {
	if !d.Mode.IsRegular() {
		return &document.Error{File: d.Path, Message: "is not a regular file", Fix: "remove it from the desired ref"}
	}
	if other := s.units[name]; other != nil {
		return duplicate(other, &Unit{Path: d.Path})
	}
	u := &Unit{Name: name, Path: d.Path, Blob: d.After}
	if err := u.load(s.Desired.Tree, nil); err != nil { // what is superseded is not asked for again
		return err
	}
	s.units[name] = u
	return nil
}

func duplicate(a, b *Unit) error {
	return &resource.DuplicateRepresentationError{Paths: slices.Sorted(slices.Values([]string{a.Path, b.Path}))}
}

// keepUnit finds the document of a Unit that did not change beside one of another format that did.
func (s *State) keepUnit(before *State, name string, differences []gitstate.Difference) error {
	old := before.units[name]
	if old == nil {
		return nil
	}
	if now := s.units[name]; now != nil && now.Path == old.Path {
		return nil
	}
	for _, f := range s.Desired.Tree.Files(old.Path) {
		if f.Path != old.Path || f.Blob != old.Blob {
			continue
		}
		if now := s.units[name]; now != nil {
			return duplicate(old, now)
		}
		s.units[name] = old
	}
	return nil
}

func (s *State) nextObserved(before *State, differences []gitstate.Difference, touched map[string]bool) {
	names := map[string]bool{}
	for _, d := range differences {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok {
			names[name] = true
		}
		if name, ok := resource.QualifiedNameOf(d.Path, resource.DeploymentsPath); ok {
			names[name] = true
		}
		if name, ok := resource.QualifiedNameOf(d.Path, resource.AttemptsPath); ok {
			touched[name] = true
		}
		touchBelow(touched, d.Path, resource.ArtifactsPath+"/")
	}
	maps.Copy(touched, names)
	for name := range touched { // which of two representations counts depends on the document too
		if r := before.receipts[name]; r != nil && len(r.paths) > 1 {
			names[name] = true
		}
	}
	if len(names) == 0 {
		return
	}
	s.receipts = maps.Clone(before.receipts)
	for name := range names {
		delete(s.receipts, name)
		for _, path := range slices.Sorted(slices.Values(resource.Representations(resource.UnitsPath + "/" + name))) { // as Files has them
			for _, f := range s.Observed.Tree.Files(path) {
				if f.Path == path {
					s.indexReceipt(name, f)
				}
			}
		}
	}
}

// touchBelow notes the Unit that a file in a directory of files by Unit belongs to. The name may have one part or two, so
// both are noted.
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
