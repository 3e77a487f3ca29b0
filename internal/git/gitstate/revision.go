package gitstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// Resolve returns the full ID of the commit that "git rev-parse" finds for a revision in the clone. A full ID, a tag or a branch
// that the clone lacks is fetched from the remote.
func (s *Store) Resolve(ctx context.Context, revision string) (string, error) {
	commit, unknown := s.resolveInClone(ctx, revision)
	if unknown == nil || plumbing.IsHash(revision) {
		return commit, unknown
	}
	commit, err := s.remoteCommit(ctx, revision)
	if commit == "" {
		return "", cmp.Or(err, unknown)
	}
	return s.resolveInClone(ctx, commit)
}

// errUnborn is the error for the revision HEAD before the first commit.
var errUnborn = errors.New("HEAD has no commit yet; commit the documents and their source files first")

// Unborn reports whether the clone's HEAD has no commit yet.
func (s *Store) Unborn(ctx context.Context) bool {
	_, err := s.resolveInClone(ctx, "HEAD")
	return errors.Is(err, errUnborn)
}

// resolveInClone is like Resolve, but knows only the clone's tags and branches.
func (s *Store) resolveInClone(ctx context.Context, revision string) (string, error) {
	if plumbing.IsHash(revision) {
		id := plumbing.NewHash(revision)
		if commit, err := s.objects.peel(id); err == nil {
			return commit.String(), nil
		}
		if err := s.Remote.fetchCommit(ctx, id); err != nil {
			return "", err
		}
		return id.String(), nil
	}
	return s.local.resolveCommit(ctx, revision)
}

// ResolveIn returns the full ID of a commit in the history of head. revision is a full ID, an abbreviation that is unique in
// that history, or an expression that [Store.Resolve] understands.
func (s *Store) ResolveIn(ctx context.Context, head, revision string) (string, error) {
	from, err := parseRevision(head)
	if err != nil {
		return "", err
	}
	if abbreviation.MatchString(revision) {
		// Only the whole history shows whether an abbreviation is unique. A search for the zero ID fetches it, without files.
		if _, err := s.History.reaches(ctx, from, plumbing.ZeroHash, plumbing.ZeroHash); err != nil {
			return "", fmt.Errorf("revision %q: %w", revision, err)
		}
		id, err := s.History.expand(ctx, from, revision)
		if err == nil {
			return id.String(), nil
		}
		if !errors.Is(err, plumbing.ErrObjectNotFound) {
			return "", fmt.Errorf("revision %q: %w", revision, err)
		}
	}
	full := strings.ToLower(revision)
	if !plumbing.IsHash(revision) {
		if full, err = s.Resolve(ctx, revision); err != nil {
			return "", err
		}
	}
	inHistory, err := s.History.IsAncestor(ctx, full, head)
	if err != nil {
		return "", err
	}
	if !inHistory {
		return "", fmt.Errorf("revision %q is not in the history of %s", revision, head)
	}
	return full, nil
}

var (
	errAmbiguous = errors.New("several commits begin with these digits")
	abbreviation = regexp.MustCompile(`^[0-9a-fA-F]{4,39}$`)
)

// peel follows annotated tags, and fails unless they end at a commit.
func (o *objects) peel(id plumbing.Hash) (plumbing.Hash, error) {
	if tag, err := object.GetTag(o, id); err == nil {
		return o.peel(tag.Target)
	}
	_, err := o.commit(id)
	return id, err
}

// uniqueCommit returns the only commit among the candidates whose ID begins with digits.
func (o *objects) uniqueCommit(candidates []plumbing.Hash, digits string) (plumbing.Hash, error) {
	var found plumbing.Hash
	for _, id := range candidates {
		if id == found || !strings.HasPrefix(id.String(), strings.ToLower(digits)) {
			continue
		}
		if _, err := o.commit(id); err != nil {
			continue // not a commit
		}
		if !found.IsZero() {
			return plumbing.ZeroHash, errAmbiguous
		}
		found = id
	}
	if found.IsZero() {
		return plumbing.ZeroHash, plumbing.ErrObjectNotFound
	}
	return found, nil
}

// expand returns the only commit in the stored history of from whose ID begins with digits.
func (h *History) expand(ctx context.Context, from plumbing.Hash, digits string) (plumbing.Hash, error) {
	var commits []plumbing.Hash
	_, err := h.breadthFirst(ctx, []plumbing.Hash{from}, func(id plumbing.Hash) bool {
		commits = append(commits, id)
		return true
	})
	if err != nil {
		return plumbing.ZeroHash, err
	}
	return h.objects.uniqueCommit(commits, digits)
}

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
