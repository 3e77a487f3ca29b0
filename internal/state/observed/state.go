// Package observed joins an environment's desired and observed planes into the state of each Unit: clean, ready, waiting or
// materialized, and serves evidence (Receipts, Artifacts) to reference expressions (chapters B 5.3, D 2 and 4).
//
// Its central idea is that freshness is a comparison of Git blob ids, which an attempt record can overrule. It reads trees; it fetches nothing,
// writes nothing and knows no driver.
package observed

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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

// A Plane is one ref at one commit.
type Plane struct {
	// Ref is the short branch name, Revision the commit, "" when the ref does not exist.
	Ref, Revision string
	Tree          Tree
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

// Producers are the qualified names of the Units that the document was resolved from, sorted (chapter B, section 9).
func (u *Unit) Producers() []string { return slices.Clone(u.producers) }

// A State is an environment's two planes at one pair of commits. Make it with Load.
type State struct {
	Desired, Observed Plane
	// Environment is the name to tell people, "" when it is not known.
	Environment string
	// Blocks are the recorded reasons of waiting Units by qualified name.
	Blocks resource.TransitionBlocks

	units    map[string]*Unit
	receipts map[string]*receiptFile
	opaque   []string
	cache    *Cache
	external atomic.Pointer[External]
	outdated Outdated
	derived
}

// A Cache keeps decoded documents by path and blob id, for a run that reads the planes again after each publication. It
// may be used concurrently; a nil Cache keeps nothing.
type Cache struct {
	units, receipts sync.Map
}

// NewCache returns an empty Cache.
func NewCache() *Cache { return &Cache{} }

type receiptFile struct {
	paths []string // more than one: two representations, of which the current one counts
	blobs []string
	once  sync.Once
	err   error
	*Receipt
}

// A Receipt is a decoded Receipt and the file that holds it.
type Receipt struct {
	*resource.Receipt
	Path, Blob string
	// Deployment is the record that was written with it.
	Deployment resource.Deployment
}

// Load reads the planes. cache, which may be nil, keeps decoded documents from one Load to the next. Every desired Unit is decoded; Receipts are decoded when they are asked for. A document that
// cannot be read is an error that names its ref and file.
func Load(desired, observed Plane, cache *Cache) (*State, error) {
	s := &State{Desired: desired, Observed: observed, units: map[string]*Unit{}, receipts: map[string]*receiptFile{},
		cache: cache, derived: derived{id: new(int)}}
	if err := s.loadUnits(); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	if err := s.loadControl(); err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.Ref, err)
	}
	s.indexReceipts()
	return s, nil
}

// indexReceipts finds the files of Receipts; they are decoded when they are asked for.
func (s *State) indexReceipts() {
	for _, f := range s.Observed.Tree.Files(resource.UnitsPath) {
		name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok {
			continue
		}
		s.indexReceipt(name, f)
	}
}

func (s *State) indexReceipt(name string, f gitstate.File) {
	r := s.receipts[name]
	if r == nil {
		r = &receiptFile{}
		s.receipts[name] = r
	}
	r.paths, r.blobs = append(r.paths, f.Path), append(r.blobs, f.Blob)
}

func (s *State) loadUnits() error {
	var units []*Unit
	for _, f := range s.Desired.Tree.Files(resource.UnitsPath) {
		name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok && f.Mode.IsRegular() {
			continue
		}
		if !f.Mode.IsRegular() { // whatever its name is: Units may lie behind it
			return &document.Error{File: f.Path, Message: "is not a regular file", Fix: "remove it from the desired ref"}
		}
		if other := s.units[name]; other != nil {
			return &resource.DuplicateRepresentationError{Paths: []string{other.Path, f.Path}}
		}
		u := &Unit{Name: name, Path: f.Path, Blob: f.Blob}
		s.units[name] = u
		units = append(units, u)
	}
	faults := make([]error, len(units))
	parallel.Each(len(units), func(i int) { faults[i] = units[i].load(s.Desired.Tree, s.cache) })
	for _, err := range faults {
		if err != nil {
			return err
		}
	}
	return nil
}

func (u *Unit) load(tree Tree, cache *Cache) error {
	key := u.Path + "\x00" + u.Blob
	if cache != nil {
		value, _ := cache.units.Load(key)
		if known, ok := value.(*Unit); ok {
			*u = *known
			return nil
		}
	}
	data, err := tree.ReadFile(u.Path)
	if err != nil {
		return err
	}
	decoded, err := resource.DecodeUnit(u.Path, data)
	if err != nil {
		return err
	}
	if err := resource.CheckPath(u.Path, u.Name, decoded.Metadata.Name); err != nil {
		return err
	}
	u.Unit, u.producers = decoded, decoded.Producers()
	if cache != nil {
		cache.units.Store(key, u)
	}
	return nil
}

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
	s.Blocks = resource.TransitionBlocks{}
	data, err := s.Desired.Tree.ReadFile(resource.BlocksPath)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	s.Blocks, err = resource.DecodeTransitionBlocks(resource.BlocksPath, data)
	return err
}

// Unit returns a desired Unit, or nil.
func (s *State) Unit(name string) *Unit { return s.units[name] }

// OpaqueRoots are the names of the opaque cleanup roots, sorted.
func (s *State) OpaqueRoots() []string { return s.opaque }

// ReceiptNames are the qualified names that have a Receipt, in code point order.
func (s *State) ReceiptNames() []string { return slices.Sorted(maps.Keys(s.receipts)) }

// Receipt returns the Unit's Receipt, or nil when there is none. Of two representations of one Receipt, which an older
// writer can leave behind, the one that is current counts (chapter A, section 6).
func (s *State) Receipt(name string) (*Receipt, error) {
	f := s.receipts[name]
	if f == nil {
		return nil, nil
	}
	f.once.Do(func() { f.err = s.decodeReceipt(name, f) })
	return f.Receipt, f.err
}

// ReadReceipts decodes all Receipts on all CPUs, for a caller that will ask for each, and classifies the Units for which that takes no
// reading of payloads and artifacts. Faults show when they are asked for.
func (s *State) ReadReceipts() {
	names := slices.Collect(maps.Keys(s.receipts))
	parallel.Each(len(names), func(i int) {
		r, err := s.Receipt(names[i]) // kept, and returned again when it is asked for
		u := s.units[names[i]]
		if err != nil || u == nil || r == nil || len(r.Artifacts) > 0 {
			return
		}
		if kind, _ := resource.UnitKindOf(u.Kind); !kind.Materializes() {
			_, _ = s.Status(names[i]) // as above
		}
	})
}

func (s *State) decodeReceipt(name string, f *receiptFile) error {
	for i, path := range f.paths {
		decoded, err := s.readReceipt(path, f.blobs[i])
		if err != nil {
			return fmt.Errorf("read %s: %w", s.Observed.Ref, err)
		}
		if decoded.Subject.QualifiedName != name {
			return fmt.Errorf("read %s: %w", s.Observed.Ref, &document.Error{File: path, Pointer: "/spec/subject/qualifiedName",
				Message: fmt.Sprintf("names %q, but the file is the Receipt of %q", decoded.Subject.QualifiedName, name)})
		}
		u := s.units[name]
		if i == 0 || u != nil && decoded.UnitBlob == u.Blob {
			f.Receipt = &Receipt{Receipt: decoded, Path: path, Blob: f.blobs[i]}
		}
	}
	if u := s.units[name]; u != nil {
		var err error
		if f.Deployment, err = ReadDeployment(s.Observed.Tree, name, u.Metadata.UID); err != nil {
			return fmt.Errorf("read %s: %w", s.Observed.Ref, err)
		}
	}
	return nil
}

func (s *State) readReceipt(path, blob string) (*resource.Receipt, error) {
	key := path + "\x00" + blob
	if s.cache != nil {
		value, _ := s.cache.receipts.Load(key)
		if known, ok := value.(*resource.Receipt); ok {
			return known, nil
		}
	}
	data, err := s.Observed.Tree.ReadFile(path)
	if err != nil {
		return nil, err
	}
	decoded, err := resource.DecodeReceipt(path, data)
	if err == nil && s.cache != nil && len(s.lineage) == 0 { // what is superseded is not asked for again
		s.cache.receipts.Store(key, decoded)
	}
	return decoded, err
}

// OpaqueRoot tells whether an opaque cleanup root has the name.
func (s *State) OpaqueRoot(name string) bool { return slices.Contains(s.opaque, name) }

// FinalizedUIDs are the UIDs of the tombstones of a Unit kind and qualified name, sorted (chapter D, 7.5).
func (s *State) FinalizedUIDs(kind, name string) []string {
	return s.finalized(resource.UnitAPI, kind, name)
}

// FinalizedRootUIDs are the UIDs of the tombstones of a Stack or StackTemplate, sorted.
func (s *State) FinalizedRootUIDs(kind, name string) []string {
	return s.finalized(resource.CoreAPI, kind, name)
}

func (s *State) finalized(api, kind, name string) []string {
	s.tombstonesOnce.Do(func() { s.noTombstones = len(s.Desired.Tree.Files(resource.TombstonesPath)) == 0 })
	if s.noTombstones {
		return nil
	}
	var out []string
	dir := resource.TombstonesPath + "/" + api + "/" + kind + "/" + name
	for _, f := range s.Desired.Tree.Files(dir) {
		if uid, ok := strings.CutSuffix(strings.TrimPrefix(f.Path, dir+"/"), ".json"); ok && !strings.Contains(uid, "/") {
			out = append(out, uid)
		}
	}
	return out
}

// CheckResolved is an error when a desired Unit still holds a reference: such a ref was not written by a controller.
func (s *State) CheckResolved() error {
	for _, name := range s.Names() {
		if u := s.Unit(name); u.HasReferences() {
			return fmt.Errorf("%s on %s holds a reference expression; apply the Unit again", u.Path, s.Desired.Ref)
		}
	}
	return nil
}
