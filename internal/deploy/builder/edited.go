package builder

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// Edited reports for each Unit how its document, its files or its values from the Environment differ between e and base, the
// Expansion of another commit. Files that cannot be compared count as different.
func (e Expansion) Edited(ctx context.Context, base Expansion) map[string]inputs.Edit {
	files := e.builder.files.WithSettingsOf(e.Documents.Source, base.Documents.Source).WithDocuments()
	edited := map[string]inputs.Edit{}
	before := map[string]*desired.Declaration{}
	for i := range base.Documents.Declarations {
		d := &base.Documents.Declarations[i]
		before[d.Name()] = d
		edited[d.Name()] = inputs.OwnEdit // stays for a removed Unit
	}
	for i := range e.Documents.Declarations {
		d := &e.Documents.Declarations[i]
		old := before[d.Name()]
		bothValid := old != nil && old.Unit != nil && d.Unit != nil
		// A Stack that has lost its document is still expanded from its template, so its Units have declarations in both commits.
		addedOrRemoved := base.Documents.Defines(d.Name()) != e.Documents.Defines(d.Name())
		sameKind := bothValid && old.Kind() == d.Kind()
		differs := addedOrRemoved || !sameKind ||
			!document.Equal(settings(base.builder.Scope.Configuration, old), settings(e.builder.Scope.Configuration, d))
		switch {
		case differs:
			edited[d.Name()] = inputs.OwnEdit
		case d.Unit.Source() == nil:
			edited[d.Name()] = inputs.Unedited
		default:
			from := cmp.Or(old.SourceRevision(), base.Documents.Revision)
			edited[d.Name()] = files.Edit(ctx, e.builder.inputsOf(d), from, cmp.Or(d.SourceRevision(), e.Documents.Revision))
		}
	}
	return edited
}

// Settings returns the authored spec of a declaration as Edited compares it.
func (e Expansion) Settings(d *desired.Declaration) *document.Node {
	return settings(e.builder.Scope.Configuration, d)
}

// settings returns an authored spec with the values that it takes from the Environment, and without its source's commit.
func settings(environment *resource.Environment, d *desired.Declaration) *document.Node {
	spec := d.Unit.Spec
	_ = expression.Walk("", d.Unit.Spec, func(r *expression.Reference) error { // the build reports invalid references
		if r.Kind != expression.FromEnvironment {
			return nil
		}
		if value, err := environment.ReferenceValue().At(r.Pointer); err == nil {
			spec = spec.WithAt(r.At, value)
		}
		return nil
	})
	if d.SourceRevision() == "" {
		return spec
	}
	return spec.With("source", spec.Get("source").Without("revision"))
}
