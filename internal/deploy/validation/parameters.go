package validation

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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
