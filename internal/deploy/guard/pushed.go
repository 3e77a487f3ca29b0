package guard

import (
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

// Pushed refuses to publish documents that the remote does not have.
func (g *Guards) Pushed(ctx context.Context, _ *environment.View, built builder.Result) error {
	request, c := built.Builder().Request, built.Candidate
	if request.AllowUnpushed || request.Dry || c == nil || len(c.Edits()) == 0 {
		return nil
	}
	return g.pushed.check(func() error { return g.clone.checkPushed(ctx, built.Documents) })
}

// checkPushed returns an error unless the remote has a commit with the documents. The commit of a workflow is exempt: it may be the
// merge commit of a pull request.
func (c clone) checkPushed(ctx context.Context, documents *builder.Documents) error {
	const problem = "other runs could not read the source"
	revision := documents.Revision
	if revision == "" {
		var files []string
		if files, revision = c.uncommitted(ctx, documents); len(files) > 0 {
			return fmt.Errorf("no commit has %s as in the worktree: %s; commit and push, or pass --allow-unpushed", wording.Some(files, 5), problem)
		}
	}
	if revision == "" || revision == c.jobCommit {
		return nil
	}
	on, err := c.store.History.IsOnRemote(ctx, revision, func(branch string) bool { return strings.HasPrefix(branch, "gitopsctr/") })
	if err != nil || on {
		return err
	}
	return fmt.Errorf("commit %s is on no branch or tag of %s: %s; push it first, or pass --allow-unpushed", report.Abbreviate(revision), c.remote, problem)
}

// uncommitted returns the documents that differ from HEAD, ignoring standard input and files outside the worktree. revision is HEAD if
// any document matches it.
func (c clone) uncommitted(ctx context.Context, documents *builder.Documents) (files []string, revision string) {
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
	return files, revision
}
