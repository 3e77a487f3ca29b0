package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// SameUnits reports whether the candidates of two promotions, built on the same view, deploy the same Units. The commits
// that they pin may differ as long as the Units' files do not. Waiting Units count too.
func (b *Builder) SameUnits(ctx context.Context, ours *desired.Candidate, other *Builder, theirs *desired.Candidate) bool {
	if len(ours.Decisions) != len(theirs.Decisions) || !slices.Equal(ours.ChangedUnits(), theirs.ChangedUnits()) ||
		!document.Equal(b.Scope.Configuration.ReferenceValue(), other.Scope.Configuration.ReferenceValue()) {
		return false
	}
	for i, d := range ours.Decisions {
		e := theirs.Decisions[i]
		if !d.SameInputs(e, b.Promoting.From, other.Promoting.From) || !b.sameSource(ctx, d, e.Source) {
			return false
		}
		if u, v := ours.Unit(d.Unit), theirs.Unit(d.Unit); u != nil && v != nil && resource.TestedImage(u.Spec) != resource.TestedImage(v.Spec) {
			return false
		}
	}
	return true
}
