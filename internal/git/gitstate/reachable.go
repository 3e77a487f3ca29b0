package gitstate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
)

// noteRefs remembers what a session told of the remote's refs; tags are peeled.
func (r *remote) noteRefs(a *packp.AdvRefs) {
	refs := maps.Clone(a.References)
	if refs == nil {
		refs = map[string]plumbing.Hash{}
	}
	maps.Copy(refs, a.Peeled)
	if a.Head != nil {
		refs["HEAD"] = *a.Head
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refs = refs
}

func (r *remote) notedRefs() map[string]plumbing.Hash {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.refs
}

// IsOnRemote tells whether a commit is on any branch or tag of the remote, or on the head of a pull request. What the last session told
// of them is enough for a yes; before a no, the remote is asked again. What of their history the clone does not have is fetched, without
// files. Branches that leave says are ours are left out.
func (s *Store) IsOnRemote(ctx context.Context, revision string, leave func(branch string) bool) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	noted := s.remote.notedRefs()
	if noted != nil {
		if on, err := s.isOn(ctx, id, noted, leave); on || err != nil {
			return on, err
		}
	}
	if _, err := s.Heads(ctx, ""); err != nil {
		return false, err
	}
	refs := s.remote.notedRefs()
	if maps.Equal(refs, noted) {
		return false, nil
	}
	return s.isOn(ctx, id, refs, leave)
}

// isOn tells whether a commit is on any of the refs but those to leave out.
func (s *Store) isOn(ctx context.Context, id plumbing.Hash, refs map[string]plumbing.Hash, leave func(branch string) bool) (bool, error) {
	var tips []plumbing.Hash
	for name, tip := range refs {
		branch, isBranch := strings.CutPrefix(name, headsPrefix)
		if isBranch && leave(branch) {
			continue
		}
		if tip == id {
			return true, nil
		}
		if isBranch || strings.HasPrefix(name, "refs/tags/") {
			tips = append(tips, tip)
		}
	}
	slices.SortFunc(tips, func(a, b plumbing.Hash) int { return strings.Compare(a.String(), b.String()) })
	tips = slices.Compact(tips)
	for _, depth := range append([]int{-1}, deepening[:]...) {
		if depth >= 0 {
			_, missing, err := s.objects.reachedFrom(ctx, tips, id)
			if err != nil || len(missing) == 0 {
				return false, err
			}
			if err := s.deepen(ctx, missing, depth); err != nil {
				return false, err
			}
		}
		if found, _, err := s.objects.reachedFrom(ctx, tips, id); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// reachedFrom follows parents from some commits, all at the same pace, until it meets another one, through what the store has.
// Missing are the commits that the store does not have.
func (o *objects) reachedFrom(ctx context.Context, tips []plumbing.Hash,
	wanted plumbing.Hash) (found bool, missing []plumbing.Hash, err error) {
	seen := map[plumbing.Hash]bool{}
	for queue := slices.Clone(tips); len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if id == wanted {
			return true, nil, nil
		}
		if seen[id] {
			continue
		}
		seen[id] = true
		if err := ctx.Err(); err != nil {
			return false, nil, err
		}
		c, err := o.commit(id)
		if errors.Is(err, plumbing.ErrObjectNotFound) {
			missing = append(missing, id)
			continue
		} else if err != nil {
			continue // a tag of something else
		}
		queue = append(queue, c.ParentHashes...)
	}
	return false, missing, nil
}
