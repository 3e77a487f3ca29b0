package environment

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// mainline returns the branch that changes are merged into for deployment: a named source branch, or else the default branch. It is
// nil if neither has the environment.
func (r Rules) mainline() *declaration {
	for i, d := range slices.Backward(r.declared) {
		if d.authoritative {
			return &r.declared[i]
		}
	}
	return nil
}

// MainlineHead returns the commit at the head of the mainline, or "".
func (r Rules) MainlineHead() string {
	if main := r.mainline(); main != nil {
		return main.head.Revision()
	}
	return ""
}

// AddedSince reports whether the mainline has got the document of a Unit, or of its Stack, since a revision left it. That revision then
// lacks the document without having removed it. "" stands for HEAD.
func (v *View) AddedSince(ctx context.Context, revision, unit string) bool {
	main := v.Rules.mainline()
	if main == nil || !main.scope.hasDocument(unit) {
		return false
	}
	fork, _ := v.repository.atFork(ctx, cmp.Or(revision, "HEAD"), main.head.Revision(), v.Environment) // an unreadable history proves no removal
	return fork == nil || !fork.hasDocument(unit)
}

// HadDocument reports whether a source commit, which it may fetch, has the document of a Unit or of its Stack in the environment's
// directories. An unreadable commit has none.
func (v *View) HadDocument(ctx context.Context, revision, unit string) bool {
	commit, err := v.repository.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false
	}
	then, _, err := v.repository.lastValid(ctx, commit, v.Environment)
	return err == nil && then != nil && then.hasDocument(unit)
}

// hasDocument reports whether the environment's own directories have the document of a Unit or of its Stack.
func (s *Scope) hasDocument(unit string) bool {
	dir, name := authored.UnitsOf(s.Project.EnvironmentsPath, s.Environment), unit
	if stack := resource.StackOf(unit); stack != "" {
		dir, name = authored.StacksOf(s.Project.EnvironmentsPath, s.Environment), stack
	}
	files, err := authored.ByName(s.Project.tree, dir)
	return err == nil && files[name] != ""
}

// withCurrentRefs returns the declarations that may name the refs. It leaves out a branch that still has the names which the mainline has
// replaced since they forked, once the new desired branch exists.
func (r *Repository) withCurrentRefs(ctx context.Context, rules Rules) ([]declaration, error) {
	main := rules.mainline()
	if main == nil || main.scope.Refs == rules.own.Refs {
		return rules.declared, nil
	}
	heads, err := r.Store.Remote.Branches(ctx, "")
	if err != nil || heads[main.scope.Refs.Desired] == "" {
		return rules.declared, err
	}
	current := []declaration{*main}
	for _, d := range rules.declared {
		if d.scope.Refs == main.scope.Refs {
			continue
		}
		fork, err := r.atFork(ctx, d.head.Revision(), main.head.Revision(), rules.own.Environment)
		if err != nil {
			return nil, err
		}
		if fork == nil || fork.Refs != d.scope.Refs {
			current = append(current, d)
		}
	}
	return current, nil
}

// atFork returns an environment as the merge base of two revisions configures it, or nil if there is none.
func (r *Repository) atFork(ctx context.Context, revision, other, name string) (*Scope, error) {
	commit, err := r.Store.Resolve(ctx, revision)
	if err != nil {
		return nil, err
	}
	base, err := r.Store.History.MergeBase(ctx, commit, other)
	if base == "" || err != nil {
		return nil, err
	}
	fork, err := r.Store.SourceSnapshot(ctx, base)
	if err != nil {
		return nil, err
	}
	scope, _, err := r.lastValid(ctx, fork, name)
	return scope, err
}
