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

// Edited reports for each Unit how its document, its files or its values from the Environment differ between b and base, the
// Builder of another commit. Call Expand on both first. Files that cannot be compared count as different.
func (b *Builder) Edited(ctx context.Context, base *Builder) map[string]inputs.Edit {
	files := b.files.WithoutForeignSettings(b.documents.Source, base.documents.Source)
	edited := map[string]inputs.Edit{}
	before := map[string]*desired.Declaration{}
	for i := range base.documents.Declarations {
		d := &base.documents.Declarations[i]
		before[d.Name()] = d
		edited[d.Name()] = inputs.OwnEdit // stays for a removed Unit
	}
	for i := range b.documents.Declarations {
		d := &b.documents.Declarations[i]
		old := before[d.Name()]
		bothValid := old != nil && old.Unit != nil && d.Unit != nil
		differs := !bothValid || old.Kind() != d.Kind() || !document.Equal(settings(base.Scope.Configuration, old), settings(b.Scope.Configuration, d))
		switch {
		case differs:
			edited[d.Name()] = inputs.OwnEdit
		case d.Unit.Source() == nil:
			edited[d.Name()] = inputs.Unedited
		default:
			from := cmp.Or(old.SourceRevision(), base.documents.Revision)
			edited[d.Name()] = files.Edit(ctx, b.inputsOf(d), from, cmp.Or(d.SourceRevision(), b.documents.Revision))
		}
	}
	return edited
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
