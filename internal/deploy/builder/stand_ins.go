package builder

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A declaredStandIn is a stand-in with the Unit that would get it.
type declaredStandIn struct {
	validation.StandIn
	unit *resource.AuthoredUnit
}

// checkStandIns refuses text that would be deployed in place of a value, as ${{ secrets.PASSWORD }} would become the password. A stand-in
// with a precedent remains a warning, because it may be intended.
func (e Expansion) checkStandIns(ctx context.Context, view *environment.View) error {
	found := e.standIns(view)
	if len(found) == 0 {
		return nil
	}
	_, err := view.HasPrecedent(ctx, func(p environment.Precedent) bool {
		// The empty name and any producer make this find all that the Unit has, also if it names a Unit that only this environment has.
		published := validation.StandIns("", p.Desired.Kind, p.Desired.Spec, func(string) bool { return true })
		found = slices.DeleteFunc(found, func(s declaredStandIn) bool { return slices.ContainsFunc(published, s.Repeats) })
		return len(found) == 0
	})
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range found {
		fix := s.Fix + "; if the text is intended, put it into a var file, a values file or a script"
		errs = append(errs, s.unit.LocateErrors(s.unit.ErrorAt(s.Pointer, s.Message, fix)))
	}
	return desired.JoinDistinct(errs...)
}

// standIns returns the stand-ins of the Units that the documents release.
func (e Expansion) standIns(view *environment.View) (found []declaredStandIn) {
	definitions := sync.OnceValue(func() validation.Definitions { return validation.NewDefinitions(e.deployment()) })
	isUnit := func(name string) bool {
		isDirect := resource.StackOf(name) == "" // a Stack with an external template may define any name
		return e.Documents.Given[name] || isDesired(view.State, name) || (isDirect && definitions().MayDefine(name))
	}
	for _, d := range e.released(view) {
		values := cmp.Or(d.Environment, e.builder.Scope.Configuration.ReferenceValue())
		for _, s := range validation.StandIns(d.Name(), d.Kind(), withEnvironmentValues(d.Unit.Spec, values), isUnit) {
			wasEscaped := s.OfWorkflow && d.Owner != nil && !e.Documents.hasUnescaped(d.Owner.Name, values, s.Expression)
			if !wasEscaped {
				found = append(found, declaredStandIn{s, d.Unit})
			}
		}
	}
	return found
}

// released returns the authored declarations that a build may publish. A frozen Unit keeps its document, unless the run lifts holds.
func (e Expansion) released(view *environment.View) (declarations []*desired.Declaration) {
	if e.Documents.FromDesiredState { // its documents were published before
		return nil
	}
	for i := range e.Documents.Declarations {
		d := &e.Documents.Declarations[i]
		stays := !e.builder.Request.LiftHold && view.Origins().Hold(d.Name()).Frozen()
		if d.Unit != nil && !stays {
			declarations = append(declarations, d)
		}
	}
	return declarations
}

// withEnvironmentValues returns a spec in which the values of an Environment replace the fromEnvironment references.
func withEnvironmentValues(spec, values *document.Node) *document.Node {
	resolved := spec
	_ = expression.Walk("", spec, func(ref *expression.Reference) error { // the build has reported invalid references
		if ref.Kind != expression.FromEnvironment {
			return nil
		}
		if value, err := values.At(ref.Pointer); err == nil {
			resolved = resolved.WithAt(ref.At, value)
		}
		return nil
	})
	return resolved
}

// hasUnescaped reports whether the documents of a Stack read a property of GitHub Actions. If they do not, an expression in one of its
// Units was written as $${{ in a template that interpolates. values are those of the Stack's Environment.
func (docs *Documents) hasUnescaped(name string, values *document.Node, property string) bool {
	i := slices.IndexFunc(docs.Stacks, func(s desired.StackInput) bool { return s.Name == name })
	texts := values.Texts()
	if i >= 0 {
		texts = append(texts, docs.Stacks[i].Spec.Texts()...)
	}
	for _, t := range docs.Templates {
		if i < 0 || t.Name == docs.Stacks[i].TemplateName() { // an edited template also changes the Stacks that are not selected
			texts = append(texts, t.Spec.Texts()...)
		}
	}
	return slices.ContainsFunc(texts, func(text string) bool { return slices.Contains(stack.WorkflowProperties(text), property) })
}
