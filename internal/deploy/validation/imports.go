package validation

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// checkArtifactImports warns about a Stack's imports that are unused, or that name a Unit of the environment.
func (v *validation) checkArtifactImports(environment string, s *resource.AuthoredRoot, units []stack.Unit) {
	entries := s.Spec.Get("artifactImports")
	if entries.IsNull() {
		return
	}
	read := map[string]bool{} // the Artifacts that the Stack's Units read, by key
	made := map[string]bool{} // the Stack's own Units
	key := func(unit, name, apiVersion, kind string) string {
		return unit + "/" + name + " " + apiVersion + " " + kind
	}
	for _, u := range units {
		made[u.Name] = true
		_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // reported when the Unit is checked
			if r.Kind == expression.FromArtifact {
				read[key(r.Unit, r.Name, r.APIVersion, r.ArtifactKind)] = true
			}
			return nil
		})
	}
	for i, entry := range entries.Items() {
		text := func(field string) string { return entry.Get(field).Str() }
		warn := func(message, fix string) {
			v.problems.warn(&document.Error{File: s.File, Line: entry.Line, Column: entry.Column,
				Pointer: fmt.Sprintf("/spec/artifactImports/%d", i), Message: message, Fix: fix})
		}
		switch {
		case made[text("unit")]:
			warn(fmt.Sprintf("the Stack makes the Unit %s itself, so that nothing is imported", text("unit")),
				"take the Unit out of spec.units, or remove the import")
		case v.units[environment][text("unit")] != nil:
			warn(fmt.Sprintf("the environment has a Unit %s of its own, whose artifact is read instead", text("unit")),
				"rename one of them, or remove the import")
		case !read[key(text("unit"), text("name"), text("apiVersion"), text("kind"))]:
			warn("no Unit of the Stack reads this artifact", "correct unit, name, apiVersion and kind, or remove the import")
		}
	}
}
