package builder

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// Edited reports for each Unit whether its document, files or values from the Environment differ from those of another commit's Builder.
// Both must be expanded. Files that cannot be compared count as different.
func (b *Builder) Edited(ctx context.Context, base *Builder) map[string]bool {
	edited, before := map[string]bool{}, map[string]*desired.Declaration{}
	for i := range base.Documents.Declarations {
		d := &base.Documents.Declarations[i]
		before[d.Name()], edited[d.Name()] = d, true
	}
	for i := range b.Documents.Declarations {
		d := &b.Documents.Declarations[i]
		old := before[d.Name()]
		bothValid := old != nil && old.Unit != nil && d.Unit != nil
		differs := !bothValid || old.Kind() != d.Kind() || !document.Equal(settings(base.Scope.Configuration, old), settings(b.Scope.Configuration, d))
		if !differs && d.Unit.Source() != nil {
			from := cmp.Or(old.SourceRevision(), base.Documents.Revision)
			differs = !b.files.Same(ctx, b.inputsOf(d), from, cmp.Or(d.SourceRevision(), b.Documents.Revision))
		}
		edited[d.Name()] = differs
	}
	return edited
}

// settings returns an authored spec with the values that it takes from the Environment, and without its source's commit.
func settings(environment *resource.Environment, d *desired.Declaration) *document.Node {
	spec := d.Unit.Spec
	_ = expression.Walk("", d.Unit.Spec, func(r *expression.Reference) error { // the build reports invalid references
		if value, err := environment.ReferenceValue().At(r.Pointer); r.Kind == expression.FromEnvironment && err == nil {
			spec = spec.WithAt(r.At, value)
		}
		return nil
	})
	if d.SourceRevision() == "" {
		return spec
	}
	return spec.With("source", spec.Get("source").Without("revision"))
}
