package gitstate

import (
	"context"
	"time"
)

// ResolveWithoutGit is Resolve on a machine without Git.
func ResolveWithoutGit(s *Store, revision string) (string, error) {
	id, err := s.Clone.resolveWithoutGit(s.objects, revision)
	return id.String(), err
}

// ListFilesWithoutGit is the list of WorktreeFiles as it is made where Git is not installed.
func ListFilesWithoutGit(ctx context.Context, s *Store) ([]string, error) {
	return s.Clone.listFilesWithoutGit(ctx)
}

// IgnoredWithoutGit is Clone.Ignored where Git is not installed.
func IgnoredWithoutGit(s *Store, paths []string) ([]IgnoredPath, error) {
	return s.Clone.ignoredWithoutGit(paths)
}

// AskForCredentials runs the Git commands that look up credentials.
func AskForCredentials(ctx context.Context, s *Store) {
	_, _ = s.Clone.git(ctx, []byte("url="+s.Remote.URL()+"\n\n"), "credential", "fill")
	_, _ = s.Clone.git(ctx, nil, "config", "--get-urlmatch", "http", s.Remote.URL())
}

// SetIdleTimeout sets how long the remote may be silent from now on.
func SetIdleTimeout(s *Store, limit time.Duration) { s.Remote.conn.IdleTimeout = limit }

// SetBestEffortTime sets how long the fetches of BestEffortLog may take.
func SetBestEffortTime(s *Store, limit time.Duration) { s.History.budget.timeLeft = limit }

// Root returns the top level of the worktree that contains dir.
func Root(dir string) (string, error) {
	c, err := openClone(dir)
	return c.Root(), err
}
