package gitstate

import (
	"context"
	"time"
)

// ResolveWithoutGit is Resolve on a machine without Git.
func ResolveWithoutGit(s *Store, revision string) (string, error) {
	id, err := s.workspace.resolveWithoutGit(s.objects, revision)
	return id.String(), err
}

// ListFilesWithoutGit is the list of WorktreeFiles as it is made where Git is not installed.
func ListFilesWithoutGit(ctx context.Context, s *Store) ([]string, error) {
	return s.workspace.listFilesWithoutGit(ctx)
}

// AskForCredentials runs the Git commands that look up credentials.
func AskForCredentials(ctx context.Context, s *Store) {
	_, _ = s.workspace.git(ctx, []byte("url="+s.RemoteURL()+"\n\n"), "credential", "fill")
	_, _ = s.workspace.git(ctx, nil, "config", "--get-urlmatch", "http", s.RemoteURL())
}

// SetIdleTimeout sets how long the remote may be silent from now on.
func SetIdleTimeout(s *Store, limit time.Duration) { s.remote.IdleTimeout = limit }

// TookLong has the last publication of a branch taken an hour.
func TookLong(s *Store, ref string) {
	q := s.queue(ref)
	q.published(time.Now().Add(-time.Hour), time.Now())
}

// Waiting is how many updates of a branch wait for their turn.
func Waiting(s *Store, ref string) int {
	q := s.queue(ref)
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting)
}
