package validation

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A unitGraph holds the Units of one environment, for the checks of references and cycles. It also records which documents could not
// be read or expanded, so that a reference to one of their Units is not reported as a second problem.
type unitGraph struct {
	// units has the valid Units by qualified name: "db" for a direct Unit, which has its own document, and "shop/db" for a Unit of the
	// Stack shop.
	units map[string]*resource.AuthoredUnit
	// dependsOn has, for each Unit of a Stack, the Units that its template orders before it.
	dependsOn map[string][]string
	// invalid is true for the direct Units whose documents have errors.
	invalid map[string]bool
	// unexpanded is true for the Stacks whose Units are not all known.
	unexpanded map[string]bool
	// imported has the key STACK/UNIT for each Unit from which a Stack imports an Artifact.
	imported map[string]bool
	// stacks are the names of the Stacks.
	stacks []string
	// templates has the template of each Stack, or nil if its content is unknown.
	templates []*stack.Template
	// publishers caches publishersIn.
	publishers map[string][]imagePublisher
}

// hasStack reports whether the environment has a Stack of this name.
func (g *unitGraph) hasStack(name string) bool { return slices.Contains(g.stacks, name) }

// mayDefine reports whether the environment has a Unit, or a document for it whose content is unknown.
func (g *unitGraph) mayDefine(unit string) bool {
	return g.units[unit] != nil || g.invalid[unit] || g.unexpanded[resource.StackOf(unit)]
}

// nearest returns the Unit whose name is most like a misspelt name in a reference of the Unit consumer, or "". It also tries the Units of
// the consumer's own Stack without the Stack's name.
func (g *unitGraph) nearest(consumer, name string) string {
	var known []string
	for _, other := range slices.Sorted(maps.Keys(g.units)) {
		if other == consumer {
			continue
		}
		if owner := resource.StackOf(other); owner != "" && owner == resource.StackOf(consumer) {
			known = append(known, resource.LocalName(other))
		}
		known = append(known, other)
	}
	return wording.Nearest(name, known)
}

// readsEnvironment reports whether any Unit has a fromEnvironment reference to the value at pointer, to a part of that value, or to a
// value that contains it.
func (g *unitGraph) readsEnvironment(pointer string) (found bool) {
	for _, u := range g.units {
		_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // checkReferences reports the errors
			overlaps := strings.HasPrefix(r.Pointer+"/", pointer+"/") || strings.HasPrefix(pointer, r.Pointer+"/")
			if r.Kind == expression.FromEnvironment && overlaps {
				found = true
			}
			return nil
		})
	}
	return found
}
