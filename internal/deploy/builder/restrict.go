package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Expand adds the Units of the Stacks to the documents, without building a candidate.
func (b *Builder) Expand(ctx context.Context, view *environment.View, excluded selection.Exclusions) error {
	_, err := b.declare(ctx, view, excluded.Set())
	return err
}

// Authored returns the Units that the documents define, by name and regardless of any promotion.
func (b *Builder) Authored(ctx context.Context, view *environment.View) (map[string]*desired.Declaration, error) {
	if _, err := b.project(ctx, view, desired.LeftOut{}); err != nil {
		return nil, err
	}
	units := map[string]*desired.Declaration{}
	for i := range b.Documents.Declarations {
		if d := &b.Documents.Declarations[i]; d.Unit != nil && b.Documents.Defines(d.Name()) {
			units[d.Name()] = d
		}
	}
	return units, nil
}

// Restrict drops all documents but those of the named Units, their Stacks and the templates of those. The other Units of
// Stacks keep their desired documents. Input hashes stay those of the full set. Call it before the first Build.
func (b *Builder) Restrict(units []string) {
	names := map[string]bool{}
	stacks := map[string]bool{}
	templates := map[string]bool{}
	docs := b.Documents
	for _, name := range units {
		if docs.selected == nil || docs.selected[name] {
			names[name] = true
			stacks[resource.StackOf(name)] = true
		}
	}
	docs.Units = slices.DeleteFunc(slices.Clone(docs.Units), func(d desired.Declaration) bool { return !names[d.Name()] })
	docs.Stacks = slices.DeleteFunc(slices.Clone(docs.Stacks), func(s desired.StackInput) bool { return !stacks[s.Name] })
	for _, s := range docs.Stacks {
		templates[s.TemplateName()] = true
	}
	docs.Templates = slices.DeleteFunc(slices.Clone(docs.Templates), func(t desired.TemplateInput) bool { return !templates[t.Name] })
	docs.Set(docs.Units)
	docs.partial = true
	docs.selected = names
	b.cache.projection = nil
}
