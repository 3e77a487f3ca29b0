package environment

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Origins returns where the Units of the view come from, and what may change them.
func (v *View) Origins() origin.Set { return v.origins.At(v.Desired, v.State, v.Holds) }

// Promotions returns the records that promotions have written to the view's desired commit.
func (v *View) Promotions() origin.Records { return origin.RecordsAt(v.Desired) }

// newOrigins returns a reader of origins for an environment.
func (r *Repository) newOrigins(rules Rules) *origin.Reader {
	s := rules.own
	byPromotion := s.Configuration != nil && s.Configuration.Policy.ChangesBy == resource.ChangesByPromotion
	return &origin.Reader{History: history{r}, ByPromotion: byPromotion}
}

// history implements origin.History.
type history struct{ *Repository }

func (h history) Tree(ctx context.Context, revision string) (observed.Tree, error) {
	return h.Store.SourceSnapshot(ctx, revision)
}

func (h history) IsAncestor(ctx context.Context, revision, of string) (bool, error) {
	return h.Store.History.IsAncestor(ctx, revision, of)
}

func (h history) DeriveReferences(ctx context.Context, state *observed.State, u *observed.Unit, restored string) references.Record {
	return h.deriveReferences(ctx, state, u, restored)
}
