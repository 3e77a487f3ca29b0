package publish

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// CheckParent checks that a commit is a direct child of the base, or a merge of such a child that has the child's tree.
func CheckParent(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, base string) error {
	parents := head.Parents()
	if len(parents) == 2 && parents[0] == base {
		merged, err := store.SourceSnapshot(ctx, parents[1])
		if err != nil {
			return err
		}
		if merged.TreeID() != head.TreeID() {
			return fmt.Errorf("%s merges %s into the accepted state %s, and its content is not that commit's (%s): the combination is unreviewed; propose it again on the new state",
				report.Abbreviate(head.Revision()), report.Abbreviate(merged.Revision()), report.Abbreviate(base),
				strings.Join(Differing(head, merged), ", "))
		}
		head, parents = merged, merged.Parents()
	}
	switch {
	case len(parents) != 1:
		return fmt.Errorf("the candidate %s has %d parents, and a candidate is one commit on the accepted state: propose it again", report.Abbreviate(head.Revision()), len(parents))
	case parents[0] != base:
		return fmt.Errorf("the candidate %s was made on %s, and the accepted state is %s now: propose it again on the new state and close this one",
			report.Abbreviate(head.Revision()), report.Abbreviate(parents[0]), report.Abbreviate(base))
	}
	return nil
}
