package inputs

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// Declares reports whether the documents of a commit give an environment a Unit with the kind and source directory of u. A commit that
// cannot be read has no documents.
func (c *Comparer) Declares(ctx context.Context, revision, environment string, u Unit) bool {
	commit, err := c.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false
	}
	key := resource.SourceKeyOf(u.Kind, u.Source)
	return slices.ContainsFunc(authoredUnits(authored.Follow(commit).Of(c.home)), func(other Unit) bool {
		return other.Environment == environment && resource.SourceKeyOf(other.Kind, other.Source) == key
	})
}
