package gitstate

import (
	"context"
	"fmt"
	"strings"
)

// remoteCommit returns the commit of a tag or branch of the remote, or "" if it has none of that name. The first answer for a name
// stays, so that a run uses the commit that it has checked even if the branch moves.
func (s *Store) remoteCommit(ctx context.Context, name string) (string, error) {
	candidates := remoteRefsFor(name, s.remoteName)
	if s.offline || len(candidates) == 0 {
		return "", nil
	}
	s.namesMu.Lock()
	defer s.namesMu.Unlock()
	if commit, known := s.names[name]; known {
		return commit, nil
	}
	if _, err := listRefs(ctx, s.Remote.conn); err != nil {
		return "", fmt.Errorf("revision %q does not name a commit in the clone, and the remote cannot be read: %w", name, err)
	}
	peeled := s.Remote.conn.Refs()
	for _, ref := range candidates {
		if id, ok := peeled[ref]; ok {
			s.names[name] = id.String()
			return id.String(), nil
		}
	}
	return "", nil
}

// remoteRefsFor returns the refs of the remote that a name may mean, in Git's order. These are only tags and branches: other refs, such
// as those of pull requests, can be created without write access.
func remoteRefsFor(name, remote string) []string {
	const tagsPrefix = "refs/tags/"
	switch {
	case strings.HasPrefix(name, tagsPrefix), strings.HasPrefix(name, headsPrefix):
		return []string{name}
	case name == "HEAD", strings.HasPrefix(name, "refs/"), checkBranch(name) != nil:
		return nil
	}
	return []string{tagsPrefix + name, headsPrefix + name, headsPrefix + strings.TrimPrefix(name, remote+"/")}
}
