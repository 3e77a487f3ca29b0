package builder

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// FetchTemplates returns the documents with the content of their StackTemplates from Git, without expanding any Stack. It drops the
// templates that only a promotion can supply.
func (b *Builder) FetchTemplates(ctx context.Context, view *environment.View) (*Documents, error) {
	promoted := func(t desired.TemplateInput) bool { return t.Spec.Get("source").Has("fromPromotion") }
	return b.acquire(ctx, view, b.documents.WithTemplates(without(b.documents.Templates, promoted)))
}

// CheckRemovedAt returns an error unless revision descends from the deployed commits. Only then does a missing document mean that its
// Unit was removed: an old checkout, or another branch, also lacks the documents that were added since.
func (r *Reader) CheckRemovedAt(ctx context.Context, view *environment.View, revision string, units []string) error {
	const remedy = "check out the newest commit of the deployed branch, or delete the Units by name"
	ours := r.newAncestry(revision)
	newest, err := r.newestApplied(ctx, view)
	if err != nil {
		return err
	}
	deployed := []string{newest}
	for _, name := range units {
		if u := view.State.Unit(name); u.Source() != nil && view.State.Roots.SourceRepository(u) == "." {
			deployed = append(deployed, u.Source().Revision)
		}
	}
	for _, other := range deployed {
		if other == "" || other == revision {
			continue
		}
		within, err := ours.contains(ctx, other)
		if err != nil {
			return err
		}
		if !within {
			return fmt.Errorf("HEAD (%s) does not contain the deployed commit %s, so it may lack documents that were never removed; %s",
				report.Abbreviate(revision), report.Abbreviate(other), remedy)
		}
	}
	for _, name := range units { // behind a change gate, no commit is recorded for a Unit without a source
		if view.AddedSince(ctx, revision, name) {
			return fmt.Errorf("HEAD (%s) is older than the document of %s, and has not removed it; %s", report.Abbreviate(revision), name, remedy)
		}
	}
	return nil
}
