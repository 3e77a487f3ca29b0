package gitstate

import "context"

// FirstParents returns a commit and its first-parent ancestors, newest first and at most limit. Missing commits are fetched
// without files.
func (s *Store) FirstParents(ctx context.Context, revision string, limit int) ([]string, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	load, commits := s.commitsDeepening(ctx, limit), []string{revision}
	for len(commits) < limit {
		c, err := load(id)
		if err != nil || len(c.ParentHashes) == 0 {
			return commits, err
		}
		id = c.ParentHashes[0]
		commits = append(commits, id.String())
	}
	return commits, nil
}
