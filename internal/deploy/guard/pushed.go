package guard

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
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

// Pushed refuses documents that the remote does not have. The commit of a workflow is exempt: it may be the merge commit of a pull
// request.
func (g *Guards) Pushed(ctx context.Context, _ *environment.View, built builder.Result) error {
	request, c := built.Builder().Request, built.Candidate
	if g.pushed || request.AllowUnpushed || request.Dry {
		return nil
	}
	if c == nil || len(c.Edits()) == 0 {
		return nil
	}
	const problem = "other runs could not read the source"
	revision := built.Documents.Revision
	if revision == "" {
		files, head, err := g.clone.uncommitted(ctx, built.Documents)
		if err != nil || len(files) > 0 {
			return cmp.Or(err, fmt.Errorf("no commit has %s as in the worktree: %s; commit and push, or pass --allow-unpushed", wording.Some(files, 5), problem))
		}
		revision = head
	}
	if revision != "" && revision != g.clone.jobCommit {
		on, err := g.store.History.IsOnRemote(ctx, revision, func(branch string) bool { return strings.HasPrefix(branch, "gitopsctr/") })
		if err != nil {
			return err
		}
		if !on {
			return fmt.Errorf("commit %s is on no branch or tag of %s: %s; push it first, or pass --allow-unpushed",
				report.Abbreviate(revision), g.clone.remote, problem)
		}
	}
	g.pushed = true
	return nil
}

// uncommitted returns the documents that differ from HEAD, ignoring standard input and files outside the worktree. revision is HEAD if
// any document matches it.
func (c clone) uncommitted(ctx context.Context, documents *builder.Documents) (files []string, revision string, err error) {
	head, known := c.store.Known(ctx, "HEAD")
	for _, file := range documents.Files() {
		if file == "-" || filepath.IsAbs(file) || !fs.ValidPath(file) {
			continue
		}
		now, err := fs.ReadFile(c.work, file)
		if err != nil {
			continue // outside the worktree
		}
		if known {
			if then, err := authored.Follow(head).ReadFile(file); err == nil && authored.SameDocument(now, then) {
				revision = head.Revision()
				continue
			}
		}
		files = append(files, file)
	}
	return files, revision, nil
}
