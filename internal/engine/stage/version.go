package stage

import (
	"context"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A version is one desired document of a Unit. It has content, which is the files and fields that a commit gives it, and the values that
// it reads from other Units. The zero value stands for a Unit that does not exist or is being deleted.
type version struct {
	kind   string
	source *resource.Source
	// spec is nil while the Unit waits for a value.
	spec *document.Node
	// blob identifies the document. It is set only in a history.
	blob string
}

func versionOf(u *resource.Unit) version {
	if u == nil || u.Metadata.Deletion != nil {
		return version{}
	}
	return version{kind: u.Kind, source: u.Source(), spec: u.Spec}
}

func (v version) exists() bool { return v.kind != "" }
func (v version) waits() bool  { return v.exists() && v.spec == nil }

func (v version) inputHash() string {
	if v.source == nil {
		return ""
	}
	return v.source.InputHash
}

// reconciles reports whether a Unit has Receipts.
func reconciles(kind string, spec *document.Node) bool {
	k, _ := resource.UnitKindOf(kind)
	return k.Reconciles(spec)
}

// A comparer compares the versions of one Unit.
type comparer struct {
	files       *inputs.Comparer
	environment string
	references  references.Record
}

// wholeUnit is the edit that adds, deletes or replaces a Unit.
const wholeUnit = "/"

// edits returns the differences in content, as paths of files and JSON Pointers into the spec. Both are comparable between environments.
func (c comparer) edits(ctx context.Context, a, b version) []string {
	if a.kind != b.kind {
		return []string{wholeUnit}
	}
	edits := append(c.editedFields(a, b), c.editedFiles(ctx, a, b)...)
	if len(edits) == 0 && a.inputHash() != b.inputHash() {
		return []string{"/source"}
	}
	return edits
}

// sameContent reports whether there are no edits. It reads source commits only if nothing else differs.
func (c comparer) sameContent(ctx context.Context, a, b version) bool {
	sameDocument := a.kind == b.kind && a.inputHash() == b.inputHash() && len(c.editedFields(a, b)) == 0
	return sameDocument && len(c.editedFiles(ctx, a, b)) == 0
}

func (c comparer) editedFiles(ctx context.Context, a, b version) []string {
	if a.spec == nil {
		a, b = b, a
	}
	if a.spec == nil || a.source == nil || b.source == nil {
		return nil
	}
	// The commits may be lost, or belong to another repository. The input hash then decides.
	files, _ := c.files.Changed(ctx, inputs.OfSpec(c.environment, a.kind, a.spec), a.source.Revision, b.source.Revision)
	return files
}

func (c comparer) editedFields(a, b version) []string {
	if a.spec == nil || b.spec == nil {
		return nil
	}
	ignored := []string{"/source", "/resolvedInputs", "/materialization"}
	for _, ref := range c.references {
		ignored = append(ignored, ref.At)
	}
	return differences("", a.spec, b.spec, ignored)
}

// differences returns the JSON Pointers at which two values differ. at is the pointer of the values themselves.
func differences(at string, a, b *document.Node, ignored []string) (pointers []string) {
	switch {
	case slices.Contains(ignored, at), document.Equal(a, b):
	case len(a.Fields())+len(b.Fields()) > 0:
		for _, key := range document.ChangedKeys(a, b) {
			pointers = append(pointers, differences(at+"/"+document.PointerToken(key), a.Get(key), b.Get(key), ignored)...)
		}
	case len(a.Items()) > 0 && len(a.Items()) == len(b.Items()):
		for i, item := range a.Items() {
			pointers = append(pointers, differences(at+"/"+strconv.Itoa(i), item, b.Items()[i], ignored)...)
		}
	default:
		return []string{at}
	}
	return pointers
}

// newValues returns the producers from which two versions have different values, sorted.
func (c comparer) newValues(a, b version) (producers []string) {
	if a.waits() || b.waits() {
		return nil
	}
	for _, ref := range c.references {
		if !document.Equal(a.valueOf(ref), b.valueOf(ref)) {
			producers = append(producers, ref.Unit)
		}
	}
	return sorted(producers)
}

// valueOf returns the field that a reference fills, or nil.
func (v version) valueOf(ref *expression.Reference) *document.Node {
	if v.spec == nil {
		return nil
	}
	value, _ := v.spec.At(ref.At) // another version may lack the field
	return value
}
