package undeclared

import (
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// PendingMoves are the renames that the documents ask for with movedFrom, but that an environment has not received yet, for example
// because they wait for a promotion or a review.
//
// Suppose that units/db.yaml became units/database.yaml with "movedFrom: db", while the desired state still has db. The Unit db then
// has no document, and looks as if the user had removed it. PendingMoves lets callers see that it must not be deleted.
type PendingMoves struct {
	// newNames returns the new name of each renamed Unit or Stack. The key is the existing resource whose deletion would destroy it.
	newNames func() map[observed.RootKey]string
}

// NewPendingMoves returns the pending moves in the documents of tree, which it reads on first use. acquired holds the StackTemplates
// from other repositories that the caller has fetched, and may be nil. For any other such template, the copy on the desired branch is
// used.
func NewPendingMoves(tree *authored.Tree, s *environment.Scope, state *observed.State, acquired []desired.TemplateInput) PendingMoves {
	return PendingMoves{newNames: sync.OnceValue(func() map[observed.RootKey]string {
		reader := environment.AuthoredReader{Tree: tree, Project: s.Project, Acquired: map[string]*document.Node{}, Stored: state.Roots.All}
		for _, t := range acquired {
			reader.Acquired[t.Name] = t.Spec
		}
		f := &moveFinder{state: state, newNames: map[observed.RootKey]string{}}
		f.addAll(reader.Read(s.Configuration))
		return f.newNames
	})}
}

// NewName returns the name that a desired Unit or Stack is about to get, or "" if no rename is pending. For a Stack that keeps its name
// while one of its Units is renamed, it returns the new name of that Unit.
func (m PendingMoves) NewName(kind, name string) string {
	return m.newNames()[observed.RootKey{Kind: kind, Name: name}]
}

// Or wraps isAuthored, so that a Unit also counts as authored if deleting it would destroy a Unit with a pending rename.
func (m PendingMoves) Or(isAuthored func(unit string) bool) func(unit string) bool {
	return func(unit string) bool { return isAuthored(unit) || m.newNames()[observed.DeclaredBy(unit)] != "" }
}

// A moveFinder collects the movedFrom fields of an environment's documents. It skips invalid ones, which validate and apply report.
type moveFinder struct {
	state    *observed.State
	newNames map[observed.RootKey]string
}

func (f *moveFinder) addAll(documents environment.Authored) {
	for _, u := range documents.Units {
		if u.Stack == nil {
			f.add(u.Name, u.MovedFrom())
		} else {
			f.addMember(u.Stack, u.AuthoredUnit)
		}
	}
	for _, s := range documents.Stacks {
		if documents.Unexpanded[s.Name] != nil { // its overrides may still rename a Unit
			for _, override := range s.Spec.Get("overrides").Fields() {
				f.addMember(s, &resource.AuthoredUnit{Name: override.Key, Spec: override.Value})
			}
		}
		if former := s.MovedFrom(); former != "" && former != s.Name && !f.hasMoved(s.Name) {
			f.newNames[observed.StackKey(former)] = s.Name
		}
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
		f.newNames[observed.DeclaredBy(names[i])] = newName
	}
}

func (f *moveFinder) addMember(s *resource.AuthoredRoot, u *resource.AuthoredUnit) {
	d := desired.Declaration{Unit: u, Owner: &resource.OwnerReference{Name: s.Name}}
	f.add(d.Name(), d.MovedFrom(s.MovedFrom())...)
}

// hasMoved reports whether a desired Stack has a Unit that was renamed.
func (f *moveFinder) hasMoved(stackName string) bool {
	return slices.ContainsFunc(f.state.Names(), func(name string) bool {
		return strings.HasPrefix(name, stackName+"/") && len(f.state.Unit(name).Metadata.FormerNames()) > 0
	})
}
