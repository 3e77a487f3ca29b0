// Package observed joins an environment's desired and observed branches into the status of each Unit, and serves Receipts and
// artifacts to references.
//
// A Unit is deployed if its Receipt names the blob ID of its document and no attempt record overrules that. The package writes nothing
// and knows no driver.
package observed

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Tree is the content of one commit of a ref; the empty tree stands for a ref that does not exist.
type Tree interface {
	// Files lists the files below prefix ("" is all), sorted by path.
	Files(prefix string) []gitstate.File
	// ReadFile returns a file's bytes; the error is fs.ErrNotExist for a missing one.
	ReadFile(path string) ([]byte, error)
}

// A Plane is the desired or the observed branch at one commit.
type Plane struct {
	// Ref is the short branch name, Revision the commit, "" when the ref does not exist.
	Ref, Revision string
	Tree          Tree
}

// PlaneOf returns a branch at a commit. The commit is nil if the branch does not exist.
func PlaneOf(ref string, commit *gitstate.Snapshot) Plane {
	commit = cmp.Or(commit, gitstate.EmptySnapshot())
	return Plane{Ref: ref, Revision: commit.Revision(), Tree: commit}
}

// A Unit is one desired Unit and the file that holds it.
type Unit struct {
	*resource.Unit
	// Name is the qualified name, from the path.
	Name string
	// Path and Blob are the file and its Git blob id.
	Path, Blob string

	producers []string
}

// Producers returns the Units of its own environment that the Unit depends on, sorted.
func (u *Unit) Producers() []string { return slices.Clone(u.producers) }

// A State is an environment at one desired and one observed commit. Load and Next create it, and nothing changes it once it is shared.
type State struct {
	Desired, Observed Plane
	// Environment is the name for messages, if known.
	Environment string
	// ServiceUnits are the declared services by which the Units are grouped. They come from the policy, so Load leaves them unset.
	// Next keeps them.
	ServiceUnits resource.ServiceUnits
	// Blocks are the "transition blocks": the reasons of the waiting Units, by qualified name, as the desired branch stores them.
	Blocks records.TransitionBlocks
	Roots  *Roots

	units    map[string]*Unit
	receipts receiptIndex
	// opaque are the names of the opaque cleanup roots; see OpaqueRoots.
	opaque   []string
	cache    *Cache
	external External
	outdated Outdated
	*derived
}

// A Cache shares decoded documents between calls of Load. It is safe for concurrent use.
type Cache struct {
	units, receipts sync.Map
}

// NewCache returns an empty Cache.
func NewCache() *Cache { return &Cache{} }

// Load reads the desired Units, and indexes the Receipts for decoding on first use. cache may be nil.
func Load(desired, observed Plane, cache *Cache) (*State, error) {
	s := newState(desired, observed, cache)
	if err := s.loadUnits(); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	if err := s.loadControl(); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	return s, nil
}

func newState(desired, observed Plane, cache *Cache) *State {
	return &State{Desired: desired, Observed: observed, Roots: newRoots(desired, &rootSet{}), units: map[string]*Unit{},
		receipts: indexReceipts(observed.Tree), cache: cache, derived: &derived{id: new(int)}}
}

func (s *State) loadUnits() error {
	var units []*Unit
	for _, f := range s.Desired.Tree.Files(resource.UnitsPath) {
		name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok && f.Mode.IsRegular() {
			continue
		}
		if !f.Mode.IsRegular() { // a link with any name may hide Units
			return &document.Error{File: f.Path, Message: "is not a regular file", Fix: "remove it from the desired ref"}
		}
		if other := s.units[name]; other != nil {
			return &resource.DuplicateRepresentationError{Paths: []string{other.Path, f.Path}}
		}
		u := &Unit{Name: name, Path: f.Path, Blob: f.Blob}
		s.units[name] = u
		units = append(units, u)
	}
	errs := make([]error, len(units))
	parallel.Each(len(units), func(i int) { errs[i] = units[i].load(s.Desired.Tree, s.cache) })
	return cmp.Or(errs...)
}

// load decodes the file at u.Path into u. cache may be nil.
func (u *Unit) load(tree Tree, cache *Cache) error {
	key := u.Path + "\x00" + u.Blob
	if cache != nil {
		value, _ := cache.units.Load(key)
		if known, ok := value.(*Unit); ok {
			*u = *known
			return nil
		}
	}
	decoded, err := document.Read(tree, u.Path, resource.DecodeUnit)
	if err != nil {
		return err
	}
	if err := resource.CheckPath(u.Path, u.Name, decoded.Metadata.Name); err != nil {
		return err
	}
	u.Unit = decoded
	u.producers = decoded.Producers()
	if cache != nil {
		cache.units.Store(key, u)
	}
	return nil
}

// loadControl reads the transition blocks and the names of the opaque cleanup roots.
func (s *State) loadControl() error {
	if err := s.loadBlocks(); err != nil {
		return err
	}
	s.opaque = nil
	for _, f := range s.Desired.Tree.Files(resource.CleanupPath) {
		if name, ok := resource.QualifiedNameOf(f.Path, resource.CleanupPath); ok {
			s.opaque = append(s.opaque, name)
		}
	}
	return nil
}

func (s *State) loadBlocks() error {
	s.Blocks = records.TransitionBlocks{}
	data, err := s.Desired.Tree.ReadFile(resource.BlocksPath)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	s.Blocks, err = records.DecodeTransitionBlocks(resource.BlocksPath, data)
	return err
}

// Unit returns a desired Unit, or nil.
func (s *State) Unit(name string) *Unit { return s.units[name] }

// OpaqueRoots returns the names of the opaque cleanup roots, sorted. Such a root is a file on the desired branch that preserves a
// Unit whose document could not be read. Its resources may still exist, so it stays until an operator resolves it.
func (s *State) OpaqueRoots() []string { return s.opaque }

// OpaqueRoot reports whether an opaque cleanup root has the name.
func (s *State) OpaqueRoot(name string) bool { return slices.Contains(s.opaque, name) }

// CheckResolved returns an error if a desired Unit still holds a reference, which only a manual edit can cause.
func (s *State) CheckResolved() error {
	for _, name := range s.Names() {
		if u := s.Unit(name); u.HasReferences() {
			return fmt.Errorf("%s on %s holds a reference expression; apply the Unit again", u.Path, s.Desired.Ref)
		}
	}
	return nil
}

// FinalizedUIDs returns the UIDs that deleted Units of this kind and name have had, sorted. Each finished deletion leaves a
// tombstone on the desired branch, so that its UID is not used again.
func (p Plane) FinalizedUIDs(kind, name string) []string {
	return p.finalized(resource.UnitAPI, kind, name)
}

// FinalizedRootUIDs is FinalizedUIDs for a Stack or StackTemplate.
func (p Plane) FinalizedRootUIDs(kind, name string) []string {
	return p.finalized(resource.CoreAPI, kind, name)
}

// HasTombstone reports whether a Unit of any kind was deleted under a name.
func (p Plane) HasTombstone(name string) bool {
	return slices.ContainsFunc(p.Tree.Files(resource.TombstonesPath), func(f gitstate.File) bool {
		unit, ok := records.UnitOfTombstone(f.Path)
		return ok && unit == name
	})
}

func (p Plane) finalized(api, kind, name string) []string {
	var out []string
	dir := resource.TombstonesPath + "/" + api + "/" + kind + "/" + name
	for _, f := range p.Tree.Files(dir) {
		if uid, ok := strings.CutSuffix(strings.TrimPrefix(f.Path, dir+"/"), ".json"); ok && !strings.Contains(uid, "/") {
			out = append(out, uid)
		}
	}
	return out
}
