package history

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Version is one desired document of a Unit. It has content, which is the files and fields that a commit gives it, and the values that
// it reads from other Units. The zero value stands for a Unit that does not exist or is being deleted.
type Version struct {
	Kind   string
	Source *resource.Source
	// Spec is nil while the Unit waits for a value.
	Spec *document.Node
	// blob identifies the document. Only History.versionsOf sets it.
	blob string
}

// VersionOf returns the version of a desired Unit, which may be nil.
func VersionOf(u *resource.Unit) Version {
	if u == nil || u.Metadata.Deletion != nil {
		return Version{}
	}
	return Version{Kind: u.Kind, Source: u.Source(), Spec: u.Spec}
}

// versionIn returns the version of a Unit at a desired commit.
func versionIn(commit *gitstate.Snapshot, unit string) Version {
	return VersionOf(observed.UnitIn(commit, unit))
}

// Exists reports whether the Unit is desired.
func (v Version) Exists() bool { return v.Kind != "" }

// Waits reports whether the Unit has no spec yet, because it waits for a value.
func (v Version) Waits() bool { return v.Exists() && v.Spec == nil }

// Digest identifies the kind, the commit of the files and the settings of a version, apart from the values that some references read. Their
// formats count. It is "" for a version without a spec.
func (v Version) Digest(ignored references.Record) string {
	if v.Spec == nil {
		return ""
	}
	settings := resource.SpecSettings(v.Spec)
	for _, ref := range ignored {
		settings = settings.WithAt(ref.At, document.NewString(resource.ResolvedInputsOf(v.Spec).Formats().Get(ref.At)))
	}
	return document.Digest(document.NewList(document.NewString(v.Kind), settings.With("source", document.TextOrNull(v.files()))))
}

// ContentDigest is Digest with the input hash in place of the commit, so that it is equal at all commits with the same files.
// That hash omits local modules and link targets; see inputs.Comparer.ExternalChanges.
func (v Version) ContentDigest(ignored references.Record) string {
	if v.Source != nil && v.Source.InputHash != "" {
		v.Source = new(*v.Source)
		v.Source.Revision = v.Source.InputHash
	}
	return v.Digest(ignored)
}

// files returns the commit and the directory of the version's files, or "".
func (v Version) files() string {
	if v.Source == nil {
		return ""
	}
	return v.Source.Revision + ":" + v.Source.Path
}

func (v Version) inputHash() string {
	if v.Source == nil {
		return ""
	}
	return v.Source.InputHash
}

// valueOf returns the field that a reference fills, or nil.
func (v Version) valueOf(ref *expression.Reference) *document.Node {
	if v.Spec == nil {
		return nil
	}
	value, _ := v.Spec.At(ref.At) // another version may lack the field
	return value
}

// onlyPublished reports whether the version is delivered by another system, and so gets no Receipt.
func (v Version) onlyPublished() bool {
	kind, _ := resource.UnitKindOf(v.Kind)
	return v.Exists() && !kind.Reconciles(v.Spec)
}
