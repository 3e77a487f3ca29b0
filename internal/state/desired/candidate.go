// Package desired resolves declarations into the contents of the desired branch. The result is a Candidate: the complete next tree of that
// branch, in which unchanged files keep their bytes.
//
// The package has the rules of the format. It does not know requests, and leaves the reading of documents and the calls of drivers to its
// caller, package builder, which prepares an Input for each of its builds.
//
// A build first calls Project, which expands Stacks into Declarations, one for each Unit. It then calls Resolve, which pins each Unit's
// source to a commit and replaces its references by values from evidence: the Receipts and artifacts of its producers. A Unit whose
// evidence is not there yet waits. It keeps its current document, and the reason is stored on the desired branch as a "transition
// block", or block for short.
//
// Other terms: a direct Unit belongs to no Stack. A root is a Stack or StackTemplate. A marked resource has a deletion mark. A
// payload holds the manifests that are rendered for a Unit and published with it.
package desired

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Disposition is the outcome of a build for one Unit.
type Disposition string

// The dispositions.
const (
	Resolved       Disposition = "resolved"        // its document has the current inputs
	CarriedForward Disposition = "carried forward" // waits; its old document was moved to the new source revision
	Retained       Disposition = "retained"        // waits; its old document stays
	Omitted        Disposition = "omitted"         // waits; it was never written
	Untouched      Disposition = "untouched"       // not among the documents of this apply
	Marked         Disposition = "marked"          // marked for deletion
)

// A Decision records and explains the outcome for one Unit.
type Decision struct {
	Unit        string
	Disposition Disposition
	// Declaration is nil for a Unit without a document.
	Declaration *Declaration
	// Source is the source that the Unit has once it is resolved; nil without one.
	Source *resource.Source
	// Waits are the references without evidence, in document order. Reason is the stored explanation.
	Waits  []*expression.Unavailable
	Reason string
	// Fallbacks are the references that were replaced by their dryFallback.
	Fallbacks []*expression.Reference
	// Err reports a resolved value that cannot be stored, or a failed rendering. The Unit keeps its document, and other Units continue.
	Err error
	// Causes describe the differences from the current document, such as "source inputs changed".
	Causes difference.Causes
	// Assumed are the waiting references that were given assumed values.
	Assumed []*expression.Unavailable
	// Draft is the spec with placeholders, for a Unit that waits even with assumed values.
	Draft *document.Node
	// DraftErr says why a waiting Unit cannot be rendered with assumed values. It can fail only a plan.
	DraftErr error
	// Next is the spec with which a marked Unit will be recreated, or nil if it is unknown.
	Next *document.Node
	// MovedFrom is the name that the Unit has in the current state, if the candidate renames it.
	MovedFrom string
	// Gone is the reason why a Unit without a document is marked for deletion.
	Gone string
	// Changed reports whether the Unit's file differs from the current one.
	Changed bool
}

// A File is one file of the candidate tree: carried by blob ID, or new content.
type File struct {
	Blob    string
	Content []byte // nil when carried
}

// A Candidate is the next tree of the desired ref.
type Candidate struct {
	Files     map[string]File
	Decisions []Decision // sorted by Unit
	Blocks    records.TransitionBlocks
	// External has the Units of other environments that it was built with. The builder sets it.
	External observed.External

	current        observed.Tree
	units          map[string]*candidateUnit
	differs        map[string]bool // the paths that differ from the current tree
	correctsRecord bool            // a reference record changes although its values do not, so it must be published
	// resolved is the resolver that a later build can resume, or nil.
	resolved *resolver
}

// A candidateUnit is a resolved Unit and the blob ID of its document.
type candidateUnit struct {
	*resource.Unit
	blob string
}

// Edits returns the differences from the current tree, sorted by path.
func (c *Candidate) Edits() []gitstate.Edit {
	if c.onlyRecords() {
		return nil
	}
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

// compare finds all paths that differ from the current tree.
func (c *Candidate) compare() {
	c.differs = map[string]bool{}
	for path := range c.Files {
		c.compareAt(path)
	}
	for _, f := range c.current.Files("") {
		if _, kept := c.Files[f.Path]; !kept {
			c.differs[f.Path] = true
		}
	}
}

// compareAt records whether one path differs from the current tree.
func (c *Candidate) compareAt(path string) {
	if c.Files[path].Blob == blobIn(c.current, path) {
		delete(c.differs, path)
	} else {
		c.differs[path] = true
	}
}

// blobIn returns the blob ID of a file, or "" if it does not exist.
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

// Clear removes all files.
func (c *Candidate) Clear() {
	clear(c.Files)
	c.compare()
}

// Put adds or replaces a file.
func (c *Candidate) Put(path string, f File) {
	c.Files[path] = f
	if c.differs != nil { // otherwise Resolve compares everything at the end
		c.compareAt(path)
	}
}

// Remove removes a file.
func (c *Candidate) Remove(path string) {
	delete(c.Files, path)
	if c.differs != nil {
		c.compareAt(path)
	}
}

// carriedBlob returns the blob ID of a carried file, or "" for new content.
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

// Keeps reports whether the candidate leaves a Unit's document unchanged.
func (c *Candidate) Keeps(u *observed.Unit) bool {
	kept := c.units[u.Name]
	return kept != nil && kept.blob == u.Blob
}

// Decision returns the decision for a Unit. A nil candidate has none.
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

// Waiting returns the decisions of waiting Units, sorted by name.
func (c *Candidate) Waiting() []Decision {
	var out []Decision
	for _, d := range c.Decisions {
		if len(d.Waits) > 0 || d.Reason != "" {
			out = append(out, d)
		}
	}
	return out
}

// Moves returns the new names of the Units that the candidate renames, by their current names.
func (c *Candidate) Moves() map[string]string {
	moves := map[string]string{}
	for _, d := range c.Decisions {
		if d.MovedFrom != "" {
			moves[d.MovedFrom] = d.Unit
		}
	}
	return moves
}

// ChangedUnits returns the Units whose document is added, changed or removed, sorted.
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

// newFile returns a File with new content.
func newFile(content []byte) File { return File{Blob: document.BlobID(content), Content: content} }

// carry keeps a file of the current tree in the candidate.
func (c *Candidate) carry(f gitstate.File) { c.Put(f.Path, File{Blob: f.Blob}) }
