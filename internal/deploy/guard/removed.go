package guard

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// NotEmpty refuses an empty set of documents that would delete the Units of a partition, unless the request has AllowEmpty.
func (*Guards) NotEmpty(_ context.Context, view *environment.View, built builder.Result) error {
	request := built.Builder().Request
	if !built.Documents.Empty() || request.Partition == "" || request.AllowEmpty {
		return nil
	}
	var members []string
	paths := request.Files
	for _, name := range view.State.Names() {
		if u := view.State.Unit(name); u.Metadata.Deletion == nil && view.State.Roots.PartitionOf(u) == request.Partition {
			members = append(members, name)
		}
	}
	if request.Authored {
		paths = append(paths, "the environment's own directories")
	}
	if len(members) == 0 {
		return nil
	}
	return fmt.Errorf("there are no documents in %s, so that all Units of partition %s would be deleted: %s; check the paths, or confirm with --allow-empty (the input allow-empty)",
		wording.OrNone(paths), request.Partition, wording.Some(members, 10))
}

// CheckRemovedAt returns an error unless revision descends from the deployed commits. Only then does a missing document mean that its
// Unit was removed: an old checkout, or another branch, also lacks the documents that were added since.
func CheckRemovedAt(ctx context.Context, history *gitstate.History, view *environment.View, revision string, units []string) error {
	const remedy = "check out the newest commit of the deployed branch, or delete the Units by name"
	ours := newAncestry(history, revision)
	newest, err := trailers.NewestApplied(ctx, history, view.Desired.Revision())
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
