package validation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// checkParameters warns about the parameters of an Environment that no template of its Stacks declares and no Unit reads. It
// skips an environment with an unknown template, and one without authored Stacks, such as a preview environment that gets its Stacks
// from elsewhere.
func (v *validation) checkParameters(env *resource.Environment, g *unitGraph) {
	if len(g.templates) == 0 || slices.Contains(g.templates, nil) {
		return
	}
	for _, f := range env.Parameters().Fields() {
		pointer := "/parameters/" + document.PointerToken(f.Key)
		if slices.ContainsFunc(g.templates, func(t *stack.Template) bool { return t.Declares(f.Key) }) || g.readsEnvironment(pointer) {
			continue
		}
		v.problems.warn(&document.Error{File: env.File, Line: f.Line, Column: f.Column, Pointer: "/spec" + pointer,
			Message: fmt.Sprintf("no template of this environment's Stacks declares the parameter %q", f.Key), Fix: "correct the name, or remove it"})
	}
}

// readsEnvironment reports whether a fromEnvironment reference reads a value, a part of it or its parent.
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
