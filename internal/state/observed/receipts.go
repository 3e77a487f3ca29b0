package observed

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Receipt is a decoded Receipt and the file that holds it.
type Receipt struct {
	*resource.Receipt
	Path, Blob string
	// Deployment is the record that was written with it.
	Deployment records.Deployment
}

// LastSuccess returns the Unit's last successful run: the one that wrote the Receipt, or a later one that had the same result.
func (r *Receipt) LastSuccess() resource.RunStamp {
	written := r.Run()
	if r.Deployment.Rerun.After(written) {
		return r.Deployment.Rerun
	}
	return written
}

// A receiptFile lists the files of one Unit's Receipt, and caches the result of decoding them.
type receiptFile struct {
	paths []string // one per representation
	blobs []string
	once  sync.Once
	err   error
	*Receipt
}

// A receiptIndex holds the Receipt files of an observed commit by Unit.
type receiptIndex map[string]*receiptFile

func indexReceipts(tree Tree) receiptIndex {
	index := receiptIndex{}
	for _, f := range tree.Files(resource.UnitsPath) {
		if name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath); ok {
			index.add(name, f)
		}
	}
	return index
}

func (index receiptIndex) add(name string, f gitstate.File) {
	r := index[name]
	if r == nil {
		r = &receiptFile{}
		index[name] = r
	}
	r.paths = append(r.paths, f.Path)
	r.blobs = append(r.blobs, f.Blob)
}

// ReceiptNames returns the Units that have a Receipt, sorted.
func (s *State) ReceiptNames() []string { return slices.Sorted(maps.Keys(s.receipts)) }

// Receipt returns a Unit's Receipt, or nil. If an older writer left it in two formats, the one for the desired document is used.
func (s *State) Receipt(name string) (*Receipt, error) {
	f := s.receipts[name]
	if f == nil {
		return nil, nil
	}
	f.once.Do(func() { f.err = f.decode(s, name) })
	return f.Receipt, f.err
}

// ReadReceipts decodes all Receipts concurrently. Receipt returns the results and errors.
func (s *State) ReadReceipts() {
	names := s.ReceiptNames()
	parallel.Each(len(names), func(i int) { _, _ = s.Receipt(names[i]) })
}

// decode reads the Receipt and its deployment record into f.
func (f *receiptFile) decode(s *State, name string) error {
	for i, path := range f.paths {
		decoded, err := readReceipt(s, path, f.blobs[i])
		if err != nil {
			return fmt.Errorf("read %s: %w", s.Observed.Ref, err)
		}
		if decoded.Subject.QualifiedName != name {
			return fmt.Errorf("read %s: %w", s.Observed.Ref, &document.Error{File: path, Pointer: "/spec/subject/qualifiedName",
				Message: fmt.Sprintf("names %q, but the file is the Receipt of %q", decoded.Subject.QualifiedName, name)})
		}
		u := s.units[name]
		if i == 0 || (u != nil && decoded.UnitBlob == u.Blob) {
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

func readReceipt(s *State, path, blob string) (*resource.Receipt, error) {
	key := path + "\x00" + blob
	if s.cache != nil {
		value, _ := s.cache.receipts.Load(key)
		if known, ok := value.(*resource.Receipt); ok {
			return known, nil
		}
	}
	decoded, err := document.Read(s.Observed.Tree, path, resource.DecodeReceipt)
	if err == nil && s.cache != nil && len(s.lineage) == 0 { // only Load fills the cache
		s.cache.receipts.Store(key, decoded)
	}
	return decoded, err
}
