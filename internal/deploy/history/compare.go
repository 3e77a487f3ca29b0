package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Comparer compares the versions of one Unit.
type Comparer struct {
	Files       FileComparer
	Environment string
	// References are the fields that the Unit reads from other Units. Only NewValues compares them.
	References references.Record
	Identity   CompareOptions
	// Renames gives the producers in both specs their present names. It applies only to ByDefinition.
	Renames references.Renames
}

// A CompareOptions selects the parts of a version that Comparer.Same compares, besides its settings and input files.
type CompareOptions int

const (
	// ByInputHash adds the input hash, unless only foreign settings have changed it. The hash also decides if a source commit cannot be read.
	// It can compare a version that waits for a value, and tells most versions apart without fetching their commits.
	ByInputHash CompareOptions = iota
	// ByDefinition adds the path and the patterns of the source, but not the input hash, which a rename changes.
	ByDefinition
)

// FileComparer compares the input files of a Unit between two source commits. *inputs.Comparer implements it.
type FileComparer interface {
	Changed(ctx context.Context, u inputs.Unit, from, to string) ([]string, error)
	OnlyForeign(ctx context.Context, u inputs.Unit, from, to string) bool
}

// Same reports whether two versions are the same. It reads source commits only if nothing else differs.
func (c Comparer) Same(ctx context.Context, a, b Version) bool {
	if a.Kind != b.Kind || !a.Exists() {
		return a.Kind == b.Kind
	}
	if c.Identity == ByDefinition {
		all := func(*expression.Reference) bool { return true }
		return c.References.EqualExcept(c.definition(a), c.definition(b), all) && c.sameFiles(ctx, a, b)
	}
	return len(c.editedFields(a, b)) == 0 && c.sameHashedInputs(ctx, a, b) && len(c.editedFiles(ctx, a, b)) == 0
}

// sameHashedInputs reports whether two versions with equal settings have the same input hash, or would have without their foreign
// settings. The hash also covers the definition of the source and the references, which the same commit may have edited.
func (c Comparer) sameHashedInputs(ctx context.Context, a, b Version) bool {
	if a.inputHash() == b.inputHash() {
		return true
	}
	haveSpecs := a.Spec != nil && b.Spec != nil
	haveSources := a.Source != nil && b.Source != nil
	if !haveSpecs || !haveSources {
		return false
	}
	sameSource := document.Equal(resource.SpecUnpinned(a.Spec).Get("source"), resource.SpecUnpinned(b.Spec).Get("source"))
	return sameSource && !c.editsReferences(a, b) &&
		c.Files.OnlyForeign(ctx, inputs.OfSpec(c.Environment, a.Kind, a.Spec), a.Source.Revision, b.Source.Revision)
}

// editsReferences reports whether two versions read other documents, or other values from the same ones.
func (c Comparer) editsReferences(a, b Version) bool {
	before, after := a.Spec.Get("resolvedInputs"), b.Spec.Get("resolvedInputs")
	if document.Equal(before, after) {
		return len(c.NewValues(a, b)) > 0
	}
	return !slices.Equal(lists.Union(leaves("", before)), lists.Union(leaves("", after)))
}

// definition returns a spec with the present names of its producers, and without the commit and hash of its files.
func (c Comparer) definition(v Version) *document.Node {
	spec := c.Renames.Spec(v.Kind, v.Spec)
	if v.Source == nil {
		return spec
	}
	return spec.With("source", spec.Get("source").Without("revision").Without("inputHash"))
}

// sameFiles reports whether two versions are known to have the same input files.
func (c Comparer) sameFiles(ctx context.Context, a, b Version) bool {
	if a.Source == nil || b.Source == nil {
		return a.Source == b.Source
	}
	files, err := c.changedFiles(ctx, a, b)
	return err == nil && len(files) == 0
}

func (c Comparer) changedFiles(ctx context.Context, a, b Version) ([]string, error) {
	return c.Files.Changed(ctx, inputs.OfSpec(c.Environment, a.Kind, a.Spec), a.Source.Revision, b.Source.Revision)
}

// wholeUnit is the edit that adds, deletes or replaces a Unit.
const wholeUnit = "/"

// Edits returns the differences in content, as paths of files and JSON Pointers into the spec. Both are comparable between environments.
func (c Comparer) Edits(ctx context.Context, a, b Version) []string {
	if a.Kind != b.Kind {
		return []string{wholeUnit}
	}
	edits := append(c.editedFields(a, b), c.editedFiles(ctx, a, b)...)
	if len(edits) == 0 && !c.sameHashedInputs(ctx, a, b) {
		return []string{"/source"}
	}
	return edits
}

// SharesField reports whether other, a version of any environment, has a value that the step from one version to the next has set.
func (c Comparer) SharesField(from, to, other Version) bool {
	return slices.ContainsFunc(c.editedFields(from, to), func(field string) bool { return SameValue(field, to, other) })
}

// SameValue reports whether both versions have a field, with equal values.
func SameValue(field string, a, b Version) bool {
	if a.Spec == nil || b.Spec == nil {
		return false
	}
	_, err := a.Spec.At(field)
	return err == nil && sameField(field, a, b)
}

func (c Comparer) editedFiles(ctx context.Context, a, b Version) []string {
	if a.Spec == nil {
		a, b = b, a
	}
	if a.Spec == nil || a.Source == nil || b.Source == nil {
		return nil
	}
	// The commits may be lost, or belong to another repository. The input hash then decides.
	files, _ := c.changedFiles(ctx, a, b)
	return files
}

func (c Comparer) editedFields(a, b Version) []string {
	if a.Spec == nil || b.Spec == nil {
		return nil
	}
	var ignored []string
	for _, ref := range c.References.FormattedAlike(a.Spec, b.Spec) {
		ignored = append(ignored, ref.At)
	}
	// A version that is built from the documents of an earlier commit may lack the tested image that the environment had for them.
	if resource.TestedImage(a.Spec) == "" || !resource.TakesRebuiltImage(a.Spec, b.Spec) {
		ignored = append(ignored, resource.TestedImagePointer)
	}
	return difference.Leaves(resource.SpecSettings(a.Spec), resource.SpecSettings(b.Spec), ignored...)
}

// NewValues returns the producers from which two versions have different values, sorted.
func (c Comparer) NewValues(a, b Version) (producers []string) {
	if a.Waits() || b.Waits() {
		return nil
	}
	for _, ref := range c.References {
		if !document.Equal(a.valueOf(ref), b.valueOf(ref)) {
			producers = append(producers, ref.Unit)
		}
	}
	return lists.Union(producers)
}
