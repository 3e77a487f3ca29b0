package sourceenv

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// A PromotedContent is the content that a promotion gives one Unit, apart from the target's own settings.
type PromotedContent struct {
	Unit string
	// Inputs are its files, at the promoted commit. Their Source is nil if it has none.
	Inputs inputs.Unit
	// Settings are its own setting files, which do not count.
	Settings inputs.Settings
	// Reads are the values and Artifacts that it takes from the promotion From.
	Reads []desired.PromotedRead
	From  *desired.Promotion
}

// Exceeds reports whether an offer has files or a promoted value that its Unit was given in none of some states. It asks the records of
// their promotions, so the content counts even if the Unit still waited for it.
func (t *Tracer) Exceeds(ctx context.Context, files *inputs.Comparer, o PromotedContent, states ...*EnvironmentState) (bool, error) {
	gaveFiles := func(s *EnvironmentState) bool {
		revision := s.RevisionOf(o.Unit)
		if revision == "" {
			return false
		}
		changed, err := files.Changed(ctx, o.Inputs, revision, o.Inputs.Source.Revision)
		return err == nil && o.Settings.Cover(changed)
	}
	if o.Inputs.Source != nil && !slices.ContainsFunc(states, gaveFiles) {
		return true, nil
	}
	unseen := slices.Clone(o.Reads)
	for _, s := range states {
		recorded := s.promotions.Unit(o.Unit).Promotion
		if len(unseen) == 0 || recorded.DesiredRevision == "" {
			continue
		}
		earlier, err := t.reader.Open(ctx, &recorded)
		if err != nil {
			return false, err
		}
		if earlier.Lapsed == "" {
			unseen = slices.DeleteFunc(unseen, func(read desired.PromotedRead) bool { return sameValue(read, earlier, o.From) })
		}
	}
	return len(unseen) > 0, nil
}

// sameValue reports whether two promotions have the same value for a read, or both lack it.
func sameValue(read desired.PromotedRead, a, b *desired.Promotion) bool {
	ours, _ := a.Value(read)   // nil if it is missing
	theirs, _ := b.Value(read) // the build reports a missing value
	return document.Equal(ours, theirs)
}
