package gitstate

import "time"

// ResolveWithoutGit is Resolve on a machine without Git.
func ResolveWithoutGit(s *Store, revision string) (string, error) {
	id, err := s.local.resolveWithoutGit(revision)
	return id.String(), err
}

// SetIdleTimeout sets how long the remote may be silent from now on.
func SetIdleTimeout(s *Store, limit time.Duration) { s.Remote.conn.IdleTimeout = limit }

// SetBestEffortTime sets how long the fetches of BestEffortLog may take.
func SetBestEffortTime(s *Store, limit time.Duration) { s.History.budget.timeLeft = limit }
