package check

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
)

// introducedGaps returns an error for each Unit to which an unmerged commit adds a Terragrunt dependency without a reference. After the
// merge, the Unit would run too early or keep an old value. A gap that the base has too stays a warning.
func introducedGaps(ctx context.Context, b forecast.Build) (builder.UnitErrors, error) {
	gaps := slices.DeleteFunc(b.Applier.Expansion().DependencyGaps(), func(gap validation.DependencyGap) bool { return !gap.Unlinked })
	if len(gaps) == 0 {
		return nil, nil
	}
	commit, err := b.Edits.Of(ctx, b.Applier, b.Units.Known())
	if err != nil || commit.Base == nil {
		return nil, err
	}
	before := commit.Base.Expansion().DependencyGaps()
	introduced := builder.UnitErrors{}
	for _, gap := range gaps {
		if !slices.ContainsFunc(before, func(old validation.DependencyGap) bool { return old.Dir == gap.Dir && old.Dependency == gap.Dependency }) {
			introduced[gap.Unit] = gap.Problem
		}
	}
	return introduced, nil
}
