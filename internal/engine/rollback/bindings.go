package rollback

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A desired Stack has two parts. Its structural projection has the Unit declarations that its template expands to. Its active projection
// has a binding for each Unit, which holds the digest of the Unit's desired document and the digest of the structural projection that this
// document was built from.
//
// A run without documents rebuilds the Units whose bindings name the Stack's current structural projection. So a rollback must
// restore either the whole Stack or the bindings of the restored Units, or the next such run would undo it.

// A binder derives the specs of the Stacks whose Units are restored.
type binder struct {
	states   *states
	restored unitSet
}

// rebind returns the spec of the present Stack (is), with the bindings that its restored Units had in the earlier Stack (was).
// It also restores the records of the Artifacts that those Units imported.
func (b binder) rebind(is, was *observed.Root) *document.Node {
	bindings := is.ActiveUnits()
	imports := is.Spec.Get("resolvedArtifactImports")
	for _, f := range bindings.Fields() {
		name := is.Name + "/" + f.Key
		old := was.Binding(f.Key)
		if !b.restored.has(name) {
			continue
		}
		if b.states.translated[is.Name] {
			// Renames have altered the restored document, so the earlier binding does not fit it. Make up one that matches no
			// projection, by using the document's own digest for both.
			digest := document.NewString(b.states.historic.Unit(name).BindingDigest())
			old = f.Value.With("desiredDigest", digest).With("sourceProjectionDigest", digest)
		}
		if b.states.current.Blocks[name] == "" && document.Equal(old.Get("desiredDigest"), f.Value.Get("desiredDigest")) {
			continue // the Unit has the earlier document already, and no pending change
		}
		if b.states.onlyFilesDiffer(is, was, f.Key) {
			old = stack.WithProvenance(old, is.ActiveProjection())
		}
		bindings = bindings.With(f.Key, stack.WithProvenance(f.Value, old).With("desiredDigest", old.Get("desiredDigest")))
		for _, evidence := range b.states.historic.Unit(name).ImportEvidence() {
			if imports.Has(evidence.Key) {
				imports = imports.With(evidence.Key, evidence.Value)
			}
		}
	}
	return stack.WithBindings(is.Spec, bindings).With("resolvedArtifactImports", imports)
}

// withPresentUIDs returns the earlier spec of a Stack, with the UIDs in its bindings updated. A Unit that was deleted or
// recreated since the target is restored with another UID than it had then.
func (b binder) withPresentUIDs(was *observed.Root) *document.Node {
	bindings := was.ActiveUnits()
	changed := false
	for _, f := range bindings.Fields() {
		if uid := b.states.metadataOf(was.Name + "/" + f.Key).UID; uid != f.Value.Get("uid").Str() {
			bindings = bindings.With(f.Key, f.Value.With("uid", document.NewString(uid)))
			changed = true
		}
	}
	if !changed {
		return was.Spec
	}
	return stack.WithBindings(was.Spec, bindings)
}

// withJoinedUnits adds the present bindings of the Units that have joined a Stack since the target to its earlier spec. They keep
// running although that spec does not declare them.
func (b binder) withJoinedUnits(spec *document.Node, is *observed.Root) *document.Node {
	for _, name := range b.states.joined(is.Name) {
		local := b.states.current.Unit(name).Metadata.Name
		binding := is.Binding(local)
		spec = stack.WithBindings(spec, spec.Path("activeProjection", "units").With(local, binding))
	}
	return spec
}
