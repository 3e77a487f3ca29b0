package builder

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An UnpushedError refuses to publish a reference to something that only this clone has.
type UnpushedError struct {
	// Revision is the commit that no remote branch contains, if that is the cause.
	Revision string
	// Files are the uncommitted documents.
	Files  []string
	Remote string
}

func (e *UnpushedError) Error() string {
	const publish = "other runs could not read the source"
	if len(e.Files) > 0 {
		return fmt.Sprintf("no commit has %s as in the worktree: %s; commit and push, or pass --allow-unpushed", wording.Some(e.Files, 5), publish)
	}
	return fmt.Sprintf("commit %s is on no branch or tag of %s: %s; push it first, or pass --allow-unpushed",
		report.Abbreviate(e.Revision), e.Remote, publish)
}

// An EmptyPartitionError refuses to delete all members of a partition because no document was found: more often a path is wrong.
type EmptyPartitionError struct {
	Partition string
	Members   []string
	Paths     []string
}

func (e *EmptyPartitionError) Error() string {
	return fmt.Sprintf("there are no documents in %s, so that all Units of partition %s would be deleted: %s; check the paths, or confirm with --allow-empty (the input allow-empty)",
		wording.OrNone(e.Paths), e.Partition, wording.Some(e.Members, 10))
}

// NotEmpty refuses an empty set of documents that deletes something, unless that was asked for.
func (g *Guards) NotEmpty(_ context.Context, view *environment.View, _ *desired.Candidate) error {
	if !g.documents.Empty() || g.builder.Request.Partition == "" || g.builder.Request.AllowEmpty {
		return nil
	}
	refusal := &EmptyPartitionError{Partition: g.builder.Request.Partition, Paths: g.builder.Request.Files}
	for _, name := range view.State.Names() {
		if u := view.State.Unit(name); u.Metadata.Deletion == nil && view.State.Roots.PartitionOf(u) == g.builder.Request.Partition {
			refusal.Members = append(refusal.Members, name)
		}
	}
	if g.builder.Request.Authored {
		refusal.Paths = append(refusal.Paths, "the environment's own directories")
	}
	if len(refusal.Members) == 0 {
		return nil
	}
	return refusal
}

// Pushed refuses documents that the remote does not have. The commit of a workflow is exempt: it may be the merge commit of a pull
// request.
func (g *Guards) Pushed(ctx context.Context, _ *environment.View, c *desired.Candidate) error {
	if g.pushed || g.builder.Request.AllowUnpushed || g.builder.Request.Dry || c == nil || len(c.Edits()) == 0 {
		return nil
	}
	refusal := &UnpushedError{Remote: g.reader.Environments.Remote}
	revision := g.documents.Revision
	if revision == "" {
		var err error
		if refusal.Files, revision, err = g.uncommitted(ctx); err != nil || len(refusal.Files) > 0 {
			return cmp.Or(err, error(refusal))
		}
	}
	if revision != "" && revision != g.reader.Commit {
		on, err := g.reader.Store.History.IsOnRemote(ctx, revision, func(branch string) bool { return strings.HasPrefix(branch, "gitopsctr/") })
		if err != nil {
			return err
		}
		if refusal.Revision = revision; !on {
			return refusal
		}
	}
	g.pushed = true
	return nil
}

// uncommitted returns the documents that differ from HEAD, ignoring standard input and files outside the worktree. revision is HEAD if
// any document matches it.
func (g *Guards) uncommitted(ctx context.Context) (files []string, revision string, err error) {
	head, known := g.reader.Store.Known(ctx, "HEAD")
	for _, file := range g.documents.Files() {
		if file == "-" || filepath.IsAbs(file) || !fs.ValidPath(file) {
			continue
		}
		now, err := fs.ReadFile(g.reader.Work, file)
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
