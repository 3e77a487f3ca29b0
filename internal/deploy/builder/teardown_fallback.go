package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback returns a copy of a Unit that is being deleted, with the source and the destroy command that it would have in these
// documents. A failed teardown is retried with that copy. It is nil if it would not differ (see desired.TeardownFallback).
//
// A Stack that is marked for deletion cannot be declared again, so a corrected destroy command for one of its Units is taken from the
// StackTemplate, unless the Stack overrides the command.
func (docs *Documents) TeardownFallback(s *environment.Scope, state *observed.State, u *observed.Unit, candidates ...*desired.Candidate) *observed.Unit {
	var template *document.Node
	stack := state.Roots.StackSpec(u)
	mayUseTemplate := stack != nil && docs.origin != nil && u.Spec.Has("commands")
	if mayUseTemplate && !stack.Path("overrides", u.Metadata.Name, "commands").Has("destroy") {
		template = docs.templateSpec(s, stack.Path("templateRef", "name").Str()).Path("unitTemplates", u.Metadata.Name, "spec")
	}
	return desired.TeardownFallback(state, u, docs.Revision, template, candidates...)
}

// templateSpec returns the spec of a StackTemplate, even if no document uses it. It returns nil if there is no valid one.
func (docs *Documents) templateSpec(s *environment.Scope, name string) *document.Node {
	// addImpliedTemplates reads only templates that a Stack names, so make up such a Stack.
	user := desired.StackInput{Spec: document.NewMap(document.NewField("template", document.NewString(name)))}
	request := &Documents{Templates: slices.Clone(docs.Templates), Stacks: []desired.StackInput{user}}
	_ = request.addImpliedTemplates(docs.origin, s) // validate reports an invalid template
	for _, t := range request.Templates {
		if t.Name == name {
			return t.Spec
		}
	}
	return nil
}
