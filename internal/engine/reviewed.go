package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Review names the pull request or commit to plan, if that is not the workflow's own commit.
type Review struct {
	// PullRequest is its number, 0 for none.
	PullRequest int
	// Head is the commit that is proposed, "" when nothing is under review.
	Head string
	// Merge is the commit that merges Head into the branch that it is proposed for, "" when none is known.
	Merge string
}

// Reviewed returns the commit to plan: the merge, as long as it is one of this head, since a forge makes it some time after a push;
// else the head itself. Both are taken from the remote when the clone does not have them.
func (co *Checkout) Reviewed(ctx context.Context, r Review) (string, error) {
	head, err := co.store.Resolve(ctx, r.Head)
	if err != nil {
		return "", fmt.Errorf("the commit under review: %w", err)
	}
	if r.Merge != "" && r.Merge != r.Head {
		merge, err := co.store.Resolve(ctx, r.Merge)
		if ctx.Err() != nil {
			return "", err
		}
		if err == nil {
			at, err := co.store.SourceSnapshot(ctx, merge)
			if err != nil {
				return "", err
			}
			if slices.Contains(at.Parents(), head) {
				co.emit(report.PlanningReview{PullRequest: r.PullRequest, Head: head, Merge: merge})
				return merge, nil
			}
		}
	}
	co.emit(report.PlanningReview{PullRequest: r.PullRequest, Head: head})
	return head, nil
}
