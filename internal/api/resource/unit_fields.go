package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// SourceRevision returns the commit of the Unit's files, or "" for a Unit without a source.
func (u *Unit) SourceRevision() string { return u.Spec.Path("source", "revision").Str() }

// RerunAfter returns the Units after whose deployment the Unit runs again.
func (u *Unit) RerunAfter() []string { return u.Spec.Get("rerunAfter").Strs() }

// Materialization returns the description of the Unit's rendered payload.
func (u *Unit) Materialization() *document.Node { return u.Spec.Get("materialization") }

// HasPayload reports whether the desired branch holds rendered files for the Unit.
func (u *Unit) HasPayload() bool { return !u.Materialization().IsNull() }

// PayloadDigest returns the digest of the Unit's rendered payload, or "".
func (u *Unit) PayloadDigest() string { return u.Materialization().Get("digest").Str() }

// ImportEvidence returns an entry for each Artifact that the Unit imports from a promotion.
func (u *Unit) ImportEvidence() []document.Field {
	return u.ResolvedInputs().ImportEvidence().Fields()
}

// RerunAfter returns the Units after whose deployment the Unit runs again.
func (u *AuthoredUnit) RerunAfter() []string { return u.Spec.Get("rerunAfter").Strs() }

// MovedFrom returns the Unit's former name, or "".
func (u *AuthoredUnit) MovedFrom() string { return u.Spec.Get("movedFrom").Str() }

// PinsRevision reports whether the document names the commit of its files.
func (u *AuthoredUnit) PinsRevision() bool { return !u.Spec.Path("source", "revision").IsNull() }
