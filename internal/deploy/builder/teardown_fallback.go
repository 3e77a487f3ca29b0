package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback is desired.TeardownFallback for these documents. A marked Stack cannot be declared, so a corrected destroy command of
// one of its Units comes from the StackTemplate, unless the Stack overrides the command.
func (in *Documents) TeardownFallback(s *environment.Scope, state *observed.State, u *observed.Unit, candidates ...*desired.Candidate) *observed.Unit {
	var template *document.Node
	stack := state.Roots.StackSpec(u)
	if stack != nil && in.origin != nil && u.Spec.Has("commands") && !stack.Path("overrides", u.Metadata.Name, "commands").Has("destroy") {
		template = in.templateSpec(s, stack.Path("templateRef", "name").Str()).Path("unitTemplates", u.Metadata.Name, "spec")
	}
	return desired.TeardownFallback(state, u, in.Revision, template, candidates...)
}

// templateSpec returns the spec of a StackTemplate, even if no document uses it. It returns nil if there is no valid one.
func (in *Documents) templateSpec(s *environment.Scope, name string) *document.Node {
	user := desired.StackInput{Spec: document.NewMap(document.NewField("template", document.NewString(name)))}
	request := &Documents{Templates: slices.Clone(in.Templates), Stacks: []desired.StackInput{user}}
	_ = request.addOwnTemplates(in.origin, s) // validate reports an invalid template
	for _, t := range request.Templates {
		if t.Name == name {
			return t.Spec
		}
	}
	return nil
}
