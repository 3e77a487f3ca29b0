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

// AskForCredentials looks for credentials as after a server's refusal.
func AskForCredentials(ctx context.Context, s *Store) {
	auth := s.remote.auth
	_, _ = s.workspace.credentialFill(ctx, auth.url)
	_ = s.workspace.extraHeaders(ctx, auth.url)
}

// LimitSilence sets how long the remote may be silent from now on.
func LimitSilence(s *Store, limit time.Duration) { s.remote.timeout = limit }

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
