package apply

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// HasUnpromotedEdits reports whether a commit, or else HEAD, has other documents or source files for an environment than its promotions
// have released. It only compares files, because errors in those documents must not affect the run. When in doubt, it returns true.
func (op *Operation) HasUnpromotedEdits(ctx context.Context, view *environment.View, revision string) bool {
	revision, err := op.Environments.Store.Resolve(ctx, cmp.Or(revision, "HEAD"))
	if err != nil {
		return true
	}
	head := op.definitionsAt(ctx, view, revision)
	if head == nil {
		return true
	}
	names := slices.Concat(view.State.Names(), view.State.Blocks.Units())
	unreleased := maps.Clone(head.byOwner)
	released := map[string]*definitions{revision: head}
	for _, name := range names {
		origin, err := view.Origins().Of(name)
		if err != nil || origin.Document == "" {
			return true
		}
		if released[origin.Document] == nil {
			released[origin.Document] = op.definitionsAt(ctx, view, origin.Document)
		}
		if !head.defineLike(released[origin.Document], observed.DeclaredBy(name)) {
			return true
		}
		delete(unreleased, observed.DeclaredBy(name))
	}
	return len(unreleased) > 0 || op.hasUnpromotedFiles(ctx, view, revision)
}

// hasUnpromotedFiles reports whether a desired Unit has other source files of this repository than a commit.
func (op *Operation) hasUnpromotedFiles(ctx context.Context, view *environment.View, revision string) bool {
	files := op.Builder.NewComparer()
	return slices.ContainsFunc(view.State.Names(), func(name string) bool {
		u := view.State.Unit(name)
		hasOwnFiles := u != nil && u.Source() != nil && u.Metadata.Deletion == nil && view.State.Roots.SourceRepository(u) == "."
		return hasOwnFiles && !files.Same(ctx, inputs.OfDesired(view.Environment, u.Unit), u.SourceRevision(), revision)
	})
}

// definitions are the documents of one environment at one commit.
type definitions struct {
	// values are those of the Environment.
	values *document.Node
	// byOwner has the text of each Unit, and that of each Stack with its template.
	byOwner map[observed.RootKey][]byte
}

// defineLike reports whether other definitions, which may be nil, give an owner the same documents and values.
func (d *definitions) defineLike(other *definitions, owner observed.RootKey) bool {
	return other != nil && document.Equal(d.values, other.values) && bytes.Equal(d.byOwner[owner], other.byOwner[owner])
}

// definitionsAt returns the documents of a view's environment at a commit, or nil if the commit or its Environment cannot be read.
func (op *Operation) definitionsAt(ctx context.Context, view *environment.View, revision string) *definitions {
	commit, err := op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil
	}
	tree, project := authored.Follow(commit).Of(op.Environments.Work.Home()), view.Project
	configuration, _, err := environment.Load(tree, project, view.Environment)
	if err != nil {
		return nil
	}
	d := &definitions{values: configuration.ReferenceValue(), byOwner: map[observed.RootKey][]byte{}}
	// A file that cannot be read has no text, and so differs from the one that was promoted.
	units, _ := authored.ByName(tree, authored.UnitsOf(project.EnvironmentsPath, view.Environment))
	for name, file := range units {
		d.byOwner[observed.UnitKey(name)], _ = tree.ReadFile(file)
	}
	templates := authored.TemplatesOf(project.EnvironmentsPath, view.Environment, project.StackTemplatesPath)
	for _, s := range authored.Stacks(tree, authored.StacksOf(project.EnvironmentsPath, view.Environment)) {
		text, _ := tree.ReadFile(s.File)
		file, _ := authored.FindTemplate(tree, templates, s.TemplateName())
		template, _ := tree.ReadFile(file)
		d.byOwner[observed.StackKey(s.Name)] = slices.Concat(text, template)
	}
	return d
}
