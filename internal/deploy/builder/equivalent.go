package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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
	}
	return true
}

// sameExternalInputs reports whether a Unit has the same external inputs at two commits. These are the files that its input hash does not
// cover, such as local modules; the caller has compared the hash. If the Unit has none, the commit from is not read and need not exist
// any more.
func (b *Builder) sameExternalInputs(ctx context.Context, d *desired.Declaration, from, to string) bool {
	tree, err := b.reader.Analyzer.Index(ctx, to)
	if err != nil {
		return false
	}
	return len(b.files.External(b.inputsOf(d), tree)) == 0 || b.files.Same(ctx, b.inputsOf(d), from, to)
}
