package gitstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
)

// A cloneResolver finds the commit that a revision names in the clone. The clone supplies the refs, and the store the objects, which
// include the history that this run has fetched.
type cloneResolver struct {
	clone   *clone.Clone // nil without a clone
	objects *objects

	headMu sync.Mutex
	head   plumbing.Hash // zero until HEAD is resolved
}

var (
	simpleRevision = regexp.MustCompile(`^([^~^]+)((?:[~^][0-9]*)*)$`)
	parentStep     = regexp.MustCompile(`[~^][0-9]*`)
)

// resolveCommit is like resolve, but returns errors that are written for the user.
func (r *cloneResolver) resolveCommit(ctx context.Context, revision string) (string, error) {
	if r.clone == nil {
		return "", fmt.Errorf("revision %q is not a full commit id, and there is no clone to look it up in", revision)
	}
	id, err := r.resolve(ctx, revision)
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

// resolve returns the commit that a revision names. It reads HEAD only once, which saves processes and keeps a run on one commit
// while the user makes another.
func (r *cloneResolver) resolve(ctx context.Context, revision string) (plumbing.Hash, error) {
	if r.clone == nil {
		return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
	}
	if revision != "HEAD" {
		return r.revParse(ctx, revision)
	}
	r.headMu.Lock()
	defer r.headMu.Unlock()
	if r.head.IsZero() {
		id, err := r.readHead(ctx)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		r.head = id
	}
	return r.head, nil
}

func (r *cloneResolver) readHead(ctx context.Context) (plumbing.Hash, error) {
	if id, err := r.clone.ListedRef("HEAD"); err == nil && !id.IsZero() {
		return r.objects.peel(id)
	}
	return r.revParse(ctx, "HEAD")
}

// revParse returns the commit that a revision names for "git rev-parse", peeling tags.
func (r *cloneResolver) revParse(ctx context.Context, revision string) (plumbing.Hash, error) {
	if strings.HasPrefix(revision, "-") { // Git would take it for an option
		return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
	}
	if id, found := r.clone.RevParse(ctx, revision); found {
		return r.objects.peel(id)
	}
	return r.resolveWithoutGit(revision) // Git may be missing, and does not see the history that we fetched
}

// resolveWithoutGit accepts a ref or commit ID followed by ~N and ^N, and refuses all other syntax. go-git's own
// resolver is not used because it ignores suffixes that it does not implement, such as @{upstream}.
func (r *cloneResolver) resolveWithoutGit(revision string) (plumbing.Hash, error) {
	parts := simpleRevision.FindStringSubmatch(revision)
	if parts == nil || checkBranch(parts[1]) != nil {
		return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
	}
	id, err := r.resolveName(parts[1])
	if err != nil {
		return plumbing.ZeroHash, err
	}
	for _, step := range parentStep.FindAllString(parts[2], -1) {
		if id, err = r.objects.followStep(id, step); err != nil {
			return plumbing.ZeroHash, err
		}
	}
	return r.objects.peel(id)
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
func (r *cloneResolver) resolveName(name string) (plumbing.Hash, error) {
	if plumbing.IsHash(name) {
		return r.objects.peel(plumbing.NewHash(name))
	}
	if name == "@" {
		name = "HEAD"
	}
	if id, found := r.clone.FindRef(name); found {
		return r.objects.peel(id)
	}
	if abbreviation.MatchString(name) {
		candidates, err := r.objects.disk.withPrefix(name)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		return r.objects.uniqueCommit(candidates, name)
	}
	return plumbing.ZeroHash, plumbing.ErrReferenceNotFound
}
