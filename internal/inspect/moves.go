package inspect

import (
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// PendingMoves are the renames that the documents ask for with movedFrom, but that an environment has not received yet, for example
// because they wait for a promotion or a review (docs/spec/moves.md).
//
// Suppose that units/db.yaml became units/database.yaml with "movedFrom: db", while the desired state still has db. The Unit db then
// has no document, and looks as if the user had removed it. PendingMoves lets callers see that it must not be deleted.
type PendingMoves struct {
	// newNames returns the new name of each renamed Unit or Stack. The key is the existing resource whose deletion would destroy it.
	newNames func() map[deletionTarget]string
}

// A deletionTarget is a resource that can be deleted: a Stack, or a Unit that belongs to none.
type deletionTarget struct{ kind, name string }

// NewPendingMoves returns the pending moves in the documents of tree, which it reads on first use. acquired holds the StackTemplates
// from other repositories that the caller has fetched, and may be nil. For any other such template, the copy on the desired branch is
// used.
func NewPendingMoves(tree *authored.Tree, s *environment.Scope, state *observed.State, acquired []desired.TemplateInput) PendingMoves {
	return PendingMoves{newNames: sync.OnceValue(func() map[deletionTarget]string {
		f := &moveFinder{tree: tree, scope: s, state: state, acquired: acquired, newNames: map[deletionTarget]string{}}
		f.readDocuments()
		return f.newNames
	})}
}

// NewName returns the name that a desired Unit or Stack is about to get, or "" if no rename is pending. For a Stack that keeps its name
// while one of its Units is renamed, it returns the new name of that Unit.
func (m PendingMoves) NewName(kind, name string) string {
	return m.newNames()[deletionTarget{kind, name}]
}

// Or wraps isAuthored, so that a Unit also counts as authored if deleting it would destroy a Unit with a pending rename.
func (m PendingMoves) Or(isAuthored func(unit string) bool) func(unit string) bool {
	return func(unit string) bool { return isAuthored(unit) || m.newNames()[targetOf(unit)] != "" }
}

// targetOf returns the resource whose deletion destroys a Unit.
func targetOf(unit string) deletionTarget {
	if owner := resource.StackOf(unit); owner != "" {
		return deletionTarget{"Stack", owner}
	}
	return deletionTarget{"Unit", unit}
}

// A moveFinder collects the movedFrom fields of an environment's documents. It skips invalid ones, which validate and apply report.
type moveFinder struct {
	tree     *authored.Tree
	scope    *environment.Scope
	state    *observed.State
	acquired []desired.TemplateInput
	newNames map[deletionTarget]string
}

func (f *moveFinder) readDocuments() {
	environments := f.scope.Project.EnvironmentsPath
	name := f.scope.Environment
	for _, u := range authored.Units(f.tree, authored.UnitsOf(environments, name)) {
		f.add(u.Name, u.MovedFrom())
	}
	for _, s := range authored.Stacks(f.tree, authored.StacksOf(environments, name)) {
		f.addStack(s)
	}
}

// add records that a Unit is renamed to newName. names are its possible earlier names, of which the first that is a desired Unit
// counts. It records nothing if the desired state shows that the rename has happened, because a Unit with the earlier name is then
// another Unit.
func (f *moveFinder) add(newName string, names ...string) {
	if u := f.state.Unit(newName); u != nil && len(u.Metadata.FormerNames()) > 0 {
		return
	}
	i := slices.IndexFunc(names, func(name string) bool { return name != newName && f.state.Unit(name) != nil })
	if i >= 0 {
		f.newNames[targetOf(names[i])] = newName
	}
}

func (f *moveFinder) addStack(s *resource.AuthoredRoot) {
	former := s.MovedFrom()
	for local, spec := range f.unitSpecs(s) {
		d := desired.Declaration{Unit: &resource.AuthoredUnit{Name: local, Spec: spec}, Owner: &resource.OwnerReference{Name: s.Name}}
		f.add(d.Name(), d.MovedFrom(former)...)
	}
	if former != "" && former != s.Name && !f.hasMoved(s.Name) {
		// The whole Stack is renamed. Record that even if its template, and so its Units, are unknown.
		f.newNames[deletionTarget{"Stack", former}] = s.Name
	}
}

// hasMoved reports whether a desired Stack has a Unit that was renamed.
func (f *moveFinder) hasMoved(stackName string) bool {
	return slices.ContainsFunc(f.state.Names(), func(name string) bool {
		return strings.HasPrefix(name, stackName+"/") && len(f.state.Unit(name).Metadata.FormerNames()) > 0
	})
}

// unitSpecs returns the specs of a Stack's Units by local name. If the Stack cannot be expanded, they are only its overrides.
func (f *moveFinder) unitSpecs(s *resource.AuthoredRoot) map[string]*document.Node {
	specs := map[string]*document.Node{}
	template := f.template(s.TemplateName())
	if template != nil {
		units, _ := template.For(f.scope.Configuration, s.File, s.Name, s.Spec).Expand() // none after an error
		for _, u := range units {
			specs[u.Name] = u.Spec
		}
	}
	if len(specs) == 0 {
		for _, override := range s.Spec.Get("overrides").Fields() {
			specs[override.Key] = override.Value
		}
	}
	return specs
}

// template returns the newest known text of a StackTemplate, or nil.
func (f *moveFinder) template(name string) *stack.Template {
	var specs []*document.Node
	for _, t := range f.acquired {
		if t.Name == name {
			specs = append(specs, t.Spec)
		}
	}
	if t, err := environment.LoadTemplate(f.tree, f.scope.Project, f.scope.Environment, name); err == nil && t != nil {
		specs = append(specs, t.Spec)
	}
	if roots, err := f.state.Roots.All(); err == nil && roots.Template(name) != nil {
		specs = append(specs, roots.Template(name).Spec)
	}
	i := slices.IndexFunc(specs, func(spec *document.Node) bool { return len(spec.Get("unitTemplates").Fields()) > 0 })
	if i < 0 {
		return nil
	}
	template, _ := stack.NewTemplate("", name, specs[i]) // nil if it is invalid
	return template
}
