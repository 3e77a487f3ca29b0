package holds

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

var (
	// rollbackSubject also matches the title of a rollback's pull request, which a squash merge uses.
	rollbackSubject = regexp.MustCompile(`^Roll ?back (\S+) to ([0-9a-f]{7,40})`)
	rollbackReason  = regexp.MustCompile(`(?m)^Reason: (.*)$`)
	// progressSubject matches commits that apply no documents.
	progressSubject = regexp.MustCompile(`^(Finalize deletion of |Mark .* for deletion|Advance durable Stack projections|Advance the rollback of )`)
)

// maxImpliedDepth bounds the history that a run reads to find a rollback.
const maxImpliedDepth = 200

// Implied returns the holds of an environment that has no hold branch. Release fccebba and the Python implementation roll back
// without creating one, so their rollbacks are recognized by the commit subjects of the desired branch.
//
// It walks back from head, and returns a hold for each rollback since the last commit that applied documents, oldest first.
func Implied(ctx context.Context, store *gitstate.Store, ref string, head *gitstate.Snapshot) (List, error) {
	var list List
	for at, depth := head, 0; at != nil && depth < maxImpliedDepth; depth++ {
		parents := at.Parents()
		rollback := rollbackSubject.FindStringSubmatch(at.Subject())
		if rollback == nil && trailers.Source(at.Message()) != "" {
			// A release that writes this trailer also places holds, so there is no hold branch because a lift of an earlier
			// release deleted it.
			return nil, nil
		}
		appliesDocuments := len(parents) == 1 && rollback == nil && !progressSubject.MatchString(at.Subject())
		if len(parents) == 0 || appliesDocuments {
			break
		}
		parent, err := store.History.Commit(ctx, parents[len(parents)-1]) // a merge's last parent is the candidate
		if err != nil {
			return nil, fmt.Errorf("look for a rollback on %s: %w", ref, err)
		}
		if rollback != nil && len(parents) == 1 {
			list = append(list, Hold{Environment: rollback[1], DesiredRef: ref, From: parent.Revision(), Target: rollback[2],
				Reason: reasonOf(at), Units: lists.Union(observed.ChangedUnits(parent, at)), At: at.Time().UTC(), By: at.Author()})
		}
		at = parent
	}
	slices.Reverse(list)
	return list.Where(func(h Hold) bool { return len(h.Units) > 0 }), nil
}

// reasonOf returns the reason in the message of a rollback commit.
func reasonOf(rollback *gitstate.Snapshot) string {
	if reason := rollbackReason.FindStringSubmatch(rollback.Message()); reason != nil {
		return reason[1]
	}
	return "no reason recorded"
}
