// Package desired builds an environment's desired candidate: authored documents plus evidence become, Unit by Unit, a
// resolved document, a wait with its reason, or an error (specification, chapter B).
//
// Its central idea is that the candidate is the complete next tree of the desired ref, compared with the current one by
// blob ids: what did not change is carried as the bytes that are there. It publishes nothing and runs no driver.
package desired

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Disposition is what became of one Unit.
type Disposition string

// The dispositions.
const (
	Resolved       Disposition = "resolved"        // its document holds the present inputs
	CarriedForward Disposition = "carried forward" // waits; its old document was moved to the new source revision
	Retained       Disposition = "retained"        // waits; its old document stays
	Omitted        Disposition = "omitted"         // waits; it was never written
	Untouched      Disposition = "untouched"       // not among the documents of this apply
	Marked         Disposition = "marked"          // marked for deletion
)

// A Decision is what the candidate does with one Unit and why.
type Decision struct {
	Unit        string
	Disposition Disposition
	// Document is the authored document, nil for an untouched Unit.
	Declaration *Declaration
	// Source is the source that the Unit has once it is resolved; nil without one.
	Source *resource.Source
	// Waits are the references without evidence, in document order; Reason is what is stored in the block.
	Waits  []*expression.Unavailable
	Reason string
	// Fallbacks are the references whose dryFallback stands in the document (dry only).
	Fallbacks []*expression.Reference
	// Fault is why a Unit whose references are all there cannot be written: a value that it reads has what no desired document can
	// hold. It waits with its previous document, and nobody else is held back.
	Fault error
	// Causes say what changed against the current document: "source inputs changed", ...
	Causes []string
	// Assumed are the references that wait, and whose assumed values stand in the document.
	Assumed []*expression.Unavailable
	// Draft is the authored spec of a Unit that waits although values may be assumed: a text stands for each value that is not
	// known. nil for every other Unit.
	Draft *document.Node
	// Next is the spec that a Unit which is being deleted will have when it is made anew, nil when it is not known yet.
	Next *document.Node
	// Gone says why a Unit without a document is marked for deletion, "" for all others.
	Gone string
	// Changed tells whether the Unit's file differs from the current one.
	Changed bool
}

// A File is one file of the candidate tree: carried by blob id, or new content.
type File struct {
	Blob    string
	Content []byte // nil when carried
}

// A Candidate is the next tree of the desired ref.
type Candidate struct {
	Files     map[string]File
	Decisions []Decision // sorted by Unit
	Blocks    resource.TransitionBlocks

	current observed.Tree
	units   map[string]*candidateUnit
	owned   map[string][]string // the files that are there for a Unit's sake, by its name
	differs map[string]bool     // the paths at which the candidate is not as the current tree
	// built is what the candidate was built by, nil once it was altered: then it is no base for the next one.
	built *builder
}

type candidateUnit struct {
	*resource.Unit
	blob string
}

// Edits are the differences between the current tree and the candidate, sorted by path; none means a no-op.
func (c *Candidate) Edits() []gitstate.Edit {
	edits := make([]gitstate.Edit, 0, len(c.differs))
	for _, path := range slices.Sorted(maps.Keys(c.differs)) {
		if f, kept := c.Files[path]; kept {
			edits = append(edits, gitstate.Edit{Path: path, Content: f.Content, Blob: carriedBlob(f)})
		} else {
			edits = append(edits, gitstate.Edit{Path: path, Delete: true})
		}
	}
	return edits
}

// compare finds all paths at which the candidate is not as the current tree.
func (c *Candidate) compare() {
	c.differs = map[string]bool{}
	for path := range c.Files {
		c.differs[path] = true
	}
	for _, f := range c.current.Files("") {
		if c.Files[f.Path].Blob == f.Blob {
			delete(c.differs, f.Path)
		} else {
			c.differs[f.Path] = true
		}
	}
}

// compareAt finds whether the candidate is as the current tree at a path.
func (c *Candidate) compareAt(path string) {
	if c.Files[path].Blob == blobIn(c.current, path) {
		delete(c.differs, path)
	} else {
		c.differs[path] = true
	}
}

// blobIn is the blob id of a file, "" when there is none.
func blobIn(t observed.Tree, path string) string {
	if ids, ok := t.(interface {
		Blob(path string) (id string, ok bool)
	}); ok {
		id, _ := ids.Blob(path)
		return id
	}
	for _, f := range t.Files(path) {
		if f.Path == path {
			return f.Blob
		}
	}
	return ""
}

// Put puts a file into the candidate.
func (c *Candidate) Put(path string, f File) {
	c.built = nil
	c.set(path, f)
}

// Remove takes a file out of the candidate.
func (c *Candidate) Remove(path string) {
	c.built = nil
	c.drop(path)
}

// Clear takes all files out of the candidate.
func (c *Candidate) Clear() {
	c.built = nil
	clear(c.Files)
	c.compare()
}

func (c *Candidate) set(path string, f File) {
	c.Files[path] = f
	if c.differs != nil { // else all is compared in the end
		c.compareAt(path)
	}
}

func (c *Candidate) drop(path string) {
	delete(c.Files, path)
	if c.differs != nil {
		c.compareAt(path)
	}
}

// carriedBlob names the blob of a file without content of its own, which a copy below another path has.
func carriedBlob(f File) string {
	if f.Content == nil {
		return f.Blob
	}
	return ""
}

// Unit returns the candidate's document of a Unit, or nil.
func (c *Candidate) Unit(name string) *resource.Unit {
	if u := c.units[name]; u != nil {
		return u.Unit
	}
	return nil
}

// Keeps tells whether the candidate has a Unit's document as it is.
func (c *Candidate) Keeps(u *observed.Unit) bool {
	kept := c.units[u.Name]
	return kept != nil && kept.blob == u.Blob
}

// Decision is what the candidate does with a Unit; false when it has no such Unit or is nil.
func (c *Candidate) Decision(unit string) (Decision, bool) {
	if c == nil {
		return Decision{}, false
	}
	i, ok := slices.BinarySearchFunc(c.Decisions, unit, func(d Decision, name string) int { return strings.Compare(d.Unit, name) })
	if !ok {
		return Decision{}, false
	}
	return c.Decisions[i], true
}

// Waiting are the decisions that wait, sorted by Unit.
func (c *Candidate) Waiting() []Decision {
	var out []Decision
	for _, d := range c.Decisions {
		if len(d.Waits) > 0 || d.Reason != "" {
			out = append(out, d)
		}
	}
	return out
}

// ChangedUnits are the qualified names of the Units whose file the candidate adds, changes or removes, sorted.
func (c *Candidate) ChangedUnits() []string {
	var out []string
	for _, e := range c.Edits() {
		if name, ok := resource.QualifiedNameOf(e.Path, "units"); ok {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// setFor sets a file that is there for a Unit's sake.
func (c *Candidate) setFor(unit, path string, f File) {
	if !slices.Contains(c.owned[unit], path) {
		c.owned[unit] = append(c.owned[unit], path)
	}
	c.set(path, f)
}

// written is a file with new content.
func written(content []byte) File { return File{Blob: document.BlobID(content), Content: content} }

func (c *Candidate) carry(f gitstate.File) { c.set(f.Path, File{Blob: f.Blob}) }

// dropUnit removes a Unit's document and payload.
func (c *Candidate) dropUnit(name string) {
	for _, path := range c.owned[name] {
		c.drop(path)
	}
	delete(c.owned, name)
	delete(c.units, name)
}
