package builder

import (
	"context"
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Expansion has the documents of a Builder as they apply to one view: with the content of external templates, the Units of Stacks,
// and the commits that promotions chose. It is a value. Its methods return the next Expansion, which reuses the parts that still apply.
//
// Beside an error, those methods return the Expansion as far as they have got.
type Expansion struct {
	Documents *Documents

	builder *Builder
	// projection is nil without Stacks and templates.
	projection   *desired.Projection
	projectedFor cacheKey // see projectionKey
	// promotedUnits is nil for documents that no proven promotion has released.
	promotedUnits *promotionrecord.Record
	promotedFor   *cacheKey // has the blob ID of the desired branch's record; nil until that is read
	analysis      analysis
}

// A cacheKey identifies the inputs of a cached result: a digest of the state that it read, and the services that were left out.
type cacheKey struct {
	state   string
	leftOut desired.LeftOut
}

func (k cacheKey) equal(other cacheKey) bool {
	return k.state == other.state && k.leftOut.Equal(other.leftOut)
}

// Unexpanded returns the Expansion that has only the Builder's documents.
func (b *Builder) Unexpanded() Expansion { return Expansion{Documents: b.documents, builder: b} }

// Builder returns the Builder that has made the Expansion.
func (e Expansion) Builder() *Builder { return e.builder }

// Expand returns the Expansion for a view, without the excluded services.
func (e Expansion) Expand(ctx context.Context, view *environment.View, excluded selection.Exclusions) (_ Expansion, err error) {
	leftOut := excluded.Set()
	if e, err = e.withPromotedUnits(view, leftOut); err != nil {
		return e, err
	}
	if e, err = e.projected(ctx, view, leftOut); err != nil {
		return e, err
	}
	if err := e.builder.reader.checkBuiltIn(e.Documents.Declarations); err != nil {
		return e, err
	}
	return e.pinned(ctx, view)
}

// withSpelling applies Documents.withSpelling.
func (e Expansion) withSpelling(view *environment.View) Expansion {
	e.Documents = e.Documents.withSpelling(view.State)
	return e
}

// Project returns the documents with their external templates and the Units of their Stacks, regardless of any promotion. After an error,
// they may lack those.
func (b *Builder) Project(ctx context.Context, view *environment.View) (*Documents, error) {
	e, err := b.Unexpanded().projected(ctx, view, desired.LeftOut{})
	return e.Documents, err
}

// Authored returns Documents.Authored for the result of Project.
func (b *Builder) Authored(ctx context.Context, view *environment.View) (map[string]*desired.Declaration, error) {
	documents, err := b.Project(ctx, view)
	if err != nil {
		return nil, err
	}
	return documents.Authored(), nil
}

// Authored returns the Units that the documents define, by name.
func (docs *Documents) Authored() map[string]*desired.Declaration {
	units := docs.byName()
	maps.DeleteFunc(units, func(name string, _ *desired.Declaration) bool { return !docs.Defines(name) })
	return units
}
