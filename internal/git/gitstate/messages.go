package gitstate

import (
	"context"

	"github.com/go-git/go-git/v5/plumbing/object"
)

// Messages visits the messages of a commit and its ancestors, newest first, until visit returns false or limit commits were
// visited. It needs no files: what the clone lacks is fetched without them where the server can leave them out.
func (s *Store) Messages(ctx context.Context, revision string, limit int, visit func(message string) (more bool)) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	if limit <= 0 {
		return nil
	}
	return newestFirst(ctx, from, s.commitsDeepening(ctx, deepening[0]), func(c *object.Commit) (bool, error) {
		limit--
		return visit(c.Message) && limit > 0, nil
	})
}
