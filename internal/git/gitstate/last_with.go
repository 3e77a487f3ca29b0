package gitstate

import (
	"context"

	"github.com/go-git/go-git/v5/plumbing"
)

// lookedBack bounds how many commits LastWith looks at.
const lookedBack = 10_000

// LastWith finds the newest commit that has one of the files, from the clone's HEAD along first parents; nil when there is none.
// It looks at what the clone has, and asks no remote.
func (s *Store) LastWith(names ...string) (at *Snapshot, file string) {
	if s.workspace == nil {
		return nil, ""
	}
	id, err := s.workspace.resolve(context.Background(), s.objects, "HEAD")
	for range lookedBack {
		if err != nil || !s.objects.hasSnapshot(id) {
			break
		}
		if at, err = s.objects.snapshot(id); err != nil {
			break
		}
		for _, name := range names {
			if _, ok := at.Blob(name); ok {
				return at, name
			}
		}
		if len(at.parents) == 0 {
			break
		}
		id = plumbing.NewHash(at.parents[0])
	}
	return nil, ""
}
