package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// The fields of desired Stacks and StackTemplates (docs/spec/stacks.md). For a Root of the other kind, each accessor returns its zero
// value.

// TemplateName returns the name of a Stack's template.
func (r Root) TemplateName() string { return r.Spec.Path("templateRef", "name").Str() }

// TemplateUID returns the UID of a Stack's template.
func (r Root) TemplateUID() string { return r.Spec.Path("templateRef", "uid").Str() }

// TemplateDigest returns the content digest of a Stack's template.
func (r Root) TemplateDigest() string { return r.Spec.Path("templateRef", "contentDigest").Str() }

// StructuralProjection returns the expansion of a Stack's template, in which references are not resolved.
func (r Root) StructuralProjection() *document.Node { return r.Spec.Get("structuralProjection") }

// ProjectedUnits returns the Units of a Stack's structural projection, by local name.
func (r Root) ProjectedUnits() *document.Node { return r.StructuralProjection().Get("units") }

// ProjectionIdentity returns the UIDs and digests from which a Stack's structural projection was made.
func (r Root) ProjectionIdentity() *document.Node { return r.StructuralProjection().Get("identity") }

// ContextDigest returns the digest of the projection context in which a Stack was expanded.
func (r Root) ContextDigest() string {
	return r.ProjectionIdentity().Get("projectionContextDigest").Str()
}

// ActiveProjection returns the record that binds a Stack to its desired Units.
func (r Root) ActiveProjection() *document.Node { return r.Spec.Get("activeProjection") }

// ActiveUnits returns the binding of each desired Unit that a Stack has now, by local name.
func (r Root) ActiveUnits() *document.Node { return r.ActiveProjection().Get("units") }

// Bindings returns the entries of ActiveUnits.
func (r Root) Bindings() []document.Field { return r.ActiveUnits().Fields() }

// Binding returns the entry of ActiveUnits for a local name, or nil.
func (r Root) Binding(local string) *document.Node { return r.ActiveUnits().Get(local) }

// ContentDigest returns the digest of a template's parameters and Unit templates.
func (r Root) ContentDigest() string { return r.Spec.Get("contentDigest").Str() }

// SourceContext returns the repository and commit from which a template's Units take their files.
func (r Root) SourceContext() *document.Node { return r.Spec.Get("sourceContext") }

// SourceRepository returns the repository of SourceContext.
func (r Root) SourceRepository() string { return r.SourceContext().Get("repository").Str() }

// SourceRevision returns the commit of SourceContext.
func (r Root) SourceRevision() string { return r.SourceContext().Get("revision").Str() }

// Acquisition returns the record of where a template's content came from.
func (r Root) Acquisition() *document.Node { return r.Spec.Get("acquisition") }

// RequestedSource returns the source that a template's authored document asked for.
func (r Root) RequestedSource() *document.Node { return r.Acquisition().Get("requestedSource") }

// ResolvedRevision returns the commit from which a template with source.fromGit was read.
func (r Root) ResolvedRevision() string {
	return r.Acquisition().Path("resolvedSource", "fromGit", "revision").Str()
}
