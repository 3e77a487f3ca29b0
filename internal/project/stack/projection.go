package stack

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// The spec of a desired Stack records its Units in two "projections":
//
//   - structuralProjection lists the Units that the Stack should have: the expanded template, with references still unresolved.
//   - activeProjection lists the Units that are published. Each entry is a "binding": it names one Unit document by UID and digest,
//     and the structural projection that the document was built from.
//
// The two differ while a change is under way. If a new parameter changes both db and app, and app reads an output of db, then db is
// bound to the new structural projection at once. app keeps its old binding until db has been deployed.

// An Identity identifies the inputs of a structural projection.
type Identity struct {
	StackUID, TemplateUID, TemplateContentDigest, ContextDigest string
}

// Structural returns the structuralProjection field for a Stack's expanded Units.
func Structural(id Identity, units []Unit) *document.Node {
	declared := document.NewMap()
	for _, u := range units {
		declared.Add(document.NewField(u.Name, document.NewMap(
			document.NewField("apiVersion", document.NewString(u.APIVersion)),
			document.NewField("kind", document.NewString(u.Kind)),
			document.NewField("spec", u.Spec),
			document.NewField("dependsOn", document.NewStrings(u.DependsOn)))))
	}
	identity := document.NewMap(
		document.NewField("stackUid", document.NewString(id.StackUID)),
		document.NewField("templateUid", document.NewString(id.TemplateUID)),
		document.NewField("templateContentDigest", document.NewString(id.TemplateContentDigest)),
		document.NewField("projectionContextDigest", document.NewString(id.ContextDigest)))
	projection := document.NewMap(document.NewField("identity", identity), document.NewField("units", declared))
	digest := resource.StructuralProjectionDigest(projection)
	return projection.With("identity", identity.With("projectionDigest", document.NewString(digest)))
}

// Declared returns the Units of a structural projection, in its order.
func Declared(structural *document.Node) []Unit {
	var out []Unit
	for _, f := range structural.Get("units").Fields() {
		out = append(out, Unit{Name: f.Key, APIVersion: f.Value.Get("apiVersion").Str(), Kind: f.Value.Get("kind").Str(),
			Spec: f.Value.Get("spec"), DependsOn: f.Value.Get("dependsOn").Strs()})
	}
	return out
}

// Binding returns the entry of the active projection which records that u is the document of a declared Unit.
func Binding(structural *document.Node, declared Unit, u *resource.Unit) *document.Node {
	id := structural.Get("identity")
	return document.NewMap(
		document.NewField("apiVersion", document.NewString(resource.UnitAPI)),
		document.NewField("kind", document.NewString(u.Kind)),
		document.NewField("name", document.NewString(declared.Name)),
		document.NewField("uid", document.NewString(u.Metadata.UID)),
		document.NewField("desiredDigest", document.NewString(u.BindingDigest())),
		document.NewField("sourceProjectionDigest", id.Get("projectionDigest")),
		document.NewField("projectionContextDigest", id.Get("projectionContextDigest")),
		document.NewField("dependsOn", document.NewStrings(declared.DependsOn)))
}

// Active returns activeProjection with these bindings, for the structural projection that they were made for.
func Active(structural *document.Node, bindings []document.Field) *document.Node {
	id := structural.Get("identity")
	projection := document.NewMap(
		document.NewField("sourceProjectionDigest", id.Get("projectionDigest")),
		document.NewField("projectionContextDigest", id.Get("projectionContextDigest")),
		document.NewField("units", document.NewMap(bindings...)))
	return projection.With("projectionDigest", document.NewString(resource.ActiveProjectionDigest(projection)))
}

// DropUnbound removes the binding of each Unit that depends, directly or indirectly, on a Unit without a binding. It returns the
// remaining bindings and the names of the removed ones.
func DropUnbound(bindings []document.Field) (rest []document.Field, dropped []string) {
	rest = slices.Clone(bindings)
	for {
		bound := map[string]bool{}
		for _, b := range rest {
			bound[b.Key] = true
		}
		before := len(rest)
		rest = slices.DeleteFunc(rest, func(b document.Field) bool {
			unbound := slices.ContainsFunc(b.Value.Get("dependsOn").Strs(), func(d string) bool { return !bound[d] })
			if unbound {
				dropped = append(dropped, b.Key)
			}
			return unbound
		})
		if len(rest) == before {
			return rest, dropped
		}
	}
}

// IsActive reports whether a desired Stack's list of published Units (its active projection) refers to the present expansion of its
// template (its structural projection), and not to an earlier one.
func IsActive(spec *document.Node) bool { return madeFor(spec, spec.Get("activeProjection")) }

// IsBound reports whether a Unit of a desired Stack was resolved from the current structural projection. Otherwise the Unit waits, was
// rolled back, or was left out of a request.
func IsBound(spec *document.Node, unit string) bool {
	return madeFor(spec, spec.Path("activeProjection", "units", unit))
}

// Undeclared returns the Units that have a binding in a desired Stack, but no entry in its structural projection. A rollback leaves
// such Units when it restores the Stack from a time before they joined it. The result is nil unless the Stack IsActive.
func Undeclared(spec *document.Node) (units []string) {
	if !IsActive(spec) {
		return nil
	}
	for _, binding := range spec.Path("activeProjection", "units").Fields() {
		if !spec.Path("structuralProjection", "units").Has(binding.Key) {
			units = append(units, binding.Key)
		}
	}
	return units
}

// madeFor reports whether n, an active projection or a binding, was made for the current structural projection of a Stack's spec.
func madeFor(spec, n *document.Node) bool {
	return n != nil && document.Equal(n.Get("sourceProjectionDigest"), spec.Path("structuralProjection", "identity", "projectionDigest"))
}

// SameInputs reports whether two specs of a desired Stack come from the same authored Stack and projection context.
func SameInputs(a, b *document.Node) bool {
	own := func(spec *document.Node) *document.Node {
		return document.NewList(spec.Path("templateRef", "name"), spec.Get("parameters"), spec.Get("units"), spec.Get("artifactImports"),
			spec.Get("overrides"), spec.Get(spellingsKey), spec.Path("structuralProjection", "identity", "projectionContextDigest"))
	}
	return document.Equal(own(a), own(b))
}

// WithProvenance returns a copy of binding that claims to come from the same structural projection and context as of, which is
// another binding or an active projection.
func WithProvenance(binding, of *document.Node) *document.Node {
	return binding.With("sourceProjectionDigest", of.Get("sourceProjectionDigest")).With("projectionContextDigest", of.Get("projectionContextDigest"))
}

// WithBindings returns the spec of a desired Stack with other bindings.
func WithBindings(spec, bindings *document.Node) *document.Node {
	active := spec.Get("activeProjection").With("units", bindings)
	return spec.With("activeProjection", active.With("projectionDigest", document.NewString(resource.ActiveProjectionDigest(active))))
}
