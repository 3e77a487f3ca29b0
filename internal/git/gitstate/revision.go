package gitstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/storer"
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
	return s.Clone.resolveCommit(ctx, s.objects, revision)
}

// resolveCommit is like resolve, but returns errors that are written for the user.
func (c *Clone) resolveCommit(ctx context.Context, o *objects, revision string) (string, error) {
	if c == nil {
		return "", fmt.Errorf("revision %q is not a full commit id, and there is no clone to look it up in", revision)
	}
	id, err := c.resolve(ctx, o, revision)
	switch {
	case errors.Is(err, errAmbiguous):
		return "", fmt.Errorf("revision %q: %w; use more digits", revision, err)
	case revision == "HEAD" && errors.Is(err, plumbing.ErrReferenceNotFound):
		return "", errUnborn
	case err != nil:
		return "", fmt.Errorf("revision %q does not name a commit in the clone; use a branch, a tag or a full commit id", revision)
	}
	return id.String(), nil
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
	errAmbiguous   = errors.New("several commits begin with these digits")
	abbreviation   = regexp.MustCompile(`^[0-9a-fA-F]{4,39}$`)
	simpleRevision = regexp.MustCompile(`^([^~^]+)((?:[~^][0-9]*)*)$`)
	parentStep     = regexp.MustCompile(`[~^][0-9]*`)
)

// resolve returns the commit that a revision names. It reads HEAD only once, which saves processes and keeps a run on one commit
// while the user makes another.
func (c *Clone) resolve(ctx context.Context, o *objects, revision string) (plumbing.Hash, error) {
	if revision != "HEAD" {
		return c.revParse(ctx, o, revision)
	}
	c.headMu.Lock()
	defer c.headMu.Unlock()
	if c.head.IsZero() {
		id, err := c.readHead(ctx, o)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		c.head = id
	}
	return c.head, nil
}

func (c *Clone) readHead(ctx context.Context, o *objects) (plumbing.Hash, error) {
	if list, err := c.refList(); err == nil && !list.ids["HEAD"].IsZero() {
		return o.peel(list.ids["HEAD"])
	}
	return c.revParse(ctx, o, "HEAD")
}

// revParse returns the commit that a revision names for "git rev-parse", peeling tags.
func (c *Clone) revParse(ctx context.Context, o *objects, revision string) (plumbing.Hash, error) {
	if strings.HasPrefix(revision, "-") {
		return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
	}
	out, err := c.git(ctx, nil, "rev-parse", "--verify", "--quiet", revision)
	if id := strings.TrimSpace(string(out)); err == nil && plumbing.IsHash(id) {
		return o.peel(plumbing.NewHash(id))
	}
	return c.resolveWithoutGit(o, revision) // Git may be missing, and does not see the history that we fetched
}

// resolveWithoutGit accepts a ref or commit ID followed by ~N and ^N, and refuses all other syntax. go-git's own
// resolver is not used because it ignores suffixes that it does not implement, such as @{upstream}.
func (c *Clone) resolveWithoutGit(o *objects, revision string) (plumbing.Hash, error) {
	parts := simpleRevision.FindStringSubmatch(revision)
	if parts == nil || checkBranch(parts[1]) != nil {
		return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
	}
	id, err := c.resolveName(o, parts[1])
	if err != nil {
		return plumbing.ZeroHash, err
	}
	for _, step := range parentStep.FindAllString(parts[2], -1) {
		if id, err = o.followStep(id, step); err != nil {
			return plumbing.ZeroHash, err
		}
	}
	return o.peel(id)
}

// followStep applies one suffix of a revision to a commit. ~N selects the Nth first-parent ancestor, and ^N the Nth parent.
func (o *objects) followStep(id plumbing.Hash, step string) (plumbing.Hash, error) {
	n, err := strconv.Atoi(cmp.Or(step[1:], "1"))
	if err != nil {
		return plumbing.ZeroHash, err
	}
	generations := n
	parent := 1
	if step[0] == '^' {
		generations = min(n, 1) // ^0 is the commit itself
		parent = n
	}
	for range generations {
		commit, err := o.commit(id)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		if parent > len(commit.ParentHashes) {
			return plumbing.ZeroHash, plumbing.ErrObjectNotFound
		}
		id = commit.ParentHashes[parent-1]
	}
	return id, nil
}

// resolveName returns the commit for a name without suffixes. As in Git, it tries a full ID, then a ref, then an abbreviated ID.
func (c *Clone) resolveName(o *objects, name string) (plumbing.Hash, error) {
	if plumbing.IsHash(name) {
		return o.peel(plumbing.NewHash(name))
	}
	if name == "@" {
		name = "HEAD"
	}
	for _, rule := range plumbing.RefRevParseRules {
		ref, err := storer.ResolveReference(c.refs(), plumbing.ReferenceName(fmt.Sprintf(rule, name)))
		if err == nil && !ref.Hash().IsZero() {
			return o.peel(ref.Hash())
		}
	}
	if abbreviation.MatchString(name) {
		candidates, err := o.disk.withPrefix(name)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		return o.uniqueCommit(candidates, name)
	}
	return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
}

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
