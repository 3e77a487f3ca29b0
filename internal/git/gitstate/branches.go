package gitstate

import (
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

// DefaultBranch returns the branch of the remote's HEAD. It is "" before the first fetch, and if HEAD is detached or
// unborn.
func (s *Store) DefaultBranch() string {
	return s.remote.DefaultBranch()
}

// CurrentBranch is the short name of the branch that the worktree is on; "" with a detached HEAD, or without a clone.
func (s *Store) CurrentBranch() string {
	target, _ := strings.CutPrefix(s.symbolic("HEAD"), headsPrefix)
	return target
}

// KnownDefaultBranch returns a remote's default branch as recorded in the clone, or "".
func (s *Store) KnownDefaultBranch(remoteName string) string {
	prefix := "refs/remotes/" + remoteName + "/"
	branch, ok := strings.CutPrefix(s.symbolic(prefix+"HEAD"), prefix)
	if !ok {
		return ""
	}
	return branch
}

// KnownNames lists the clone's local and remote-tracking branches and its tags. It does not use the network.
func (s *Store) KnownNames(remoteName string) (branches, tags []string) {
	if s.workspace == nil {
		return nil, nil
	}
	refs, err := s.workspace.refs().IterReferences()
	if err != nil {
		return nil, nil
	}
	_ = refs.ForEach(func(ref *plumbing.Reference) error {
		name := ref.Name().String()
		for _, prefix := range []string{headsPrefix, "refs/remotes/" + remoteName + "/"} {
			if short, ok := strings.CutPrefix(name, prefix); ok && short != "HEAD" {
				branches = append(branches, short)
			}
		}
		if short, ok := strings.CutPrefix(name, "refs/tags/"); ok {
			tags = append(tags, short)
		}
		return nil
	})
	slices.Sort(branches)
	slices.Sort(tags)
	return slices.Compact(branches), tags
}

// symbolic returns the target of a symbolic ref of the clone, or "".
func (s *Store) symbolic(name string) string {
	if s.workspace == nil {
		return ""
	}
	// Only Git reads every ref format. It exits with 1 for a ref that is not symbolic.
	out, err := s.workspace.git(context.Background(), nil, "symbolic-ref", "--quiet", name)
	if exit, ok := errors.AsType[*exec.ExitError](err); err == nil || ok && exit.ExitCode() == 1 {
		return strings.TrimSpace(string(out))
	}
	ref, err := s.workspace.refs().Reference(plumbing.ReferenceName(name))
	if err != nil || ref.Type() != plumbing.SymbolicReference {
		return ""
	}
	return ref.Target().String()
}

// Known reads the commit that a revision names in the clone. It returns false if the commit is missing or incomplete.
func (s *Store) Known(ctx context.Context, ref string) (*Snapshot, bool) {
	revision, err := s.Resolve(ctx, ref)
	if err != nil {
		return nil, false
	}
	id := plumbing.NewHash(revision)
	if !s.objects.hasSnapshot(id) {
		return nil, false
	}
	snapshot, err := s.objects.snapshot(id)
	return snapshot, err == nil
}

// refs reads the clone's loose and packed refs without Git.
func (w *workspace) refs() *filesystem.Storage {
	return filesystem.NewStorage(dotgit.NewRepositoryFilesystem(osfs.New(w.gitDir), osfs.New(w.commonDir)), nil)
}

// Branches returns the heads of the branches with a prefix, as of the last fetch and this store's later pushes. It
// contacts the remote only before the first fetch.
func (s *Store) Branches(ctx context.Context, prefix string) (map[string]string, error) {
	if s.remote.Refs() == nil {
		if _, err := s.Heads(ctx, prefix); err != nil {
			return nil, err
		}
	}
	out := map[string]string{}
	for name, id := range s.remote.Refs() {
		if short, ok := strings.CutPrefix(name, headsPrefix); ok && strings.HasPrefix(short, prefix) {
			out[short] = id.String()
		}
	}
	return out, nil
}
