package gitstate

import (
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

// DefaultBranch is the short name of the branch that the remote's HEAD points to, as the last session told; "" when none
// was held yet, or when the remote does not say (its HEAD is detached, or the branch does not exist).
func (s *Store) DefaultBranch() string {
	s.remote.mu.Lock()
	defer s.remote.mu.Unlock()
	return s.remote.defaultBranch
}

func (r *remote) noteDefault(c *capability.List) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.defaultBranch = ""
	for _, symref := range c.Get(capability.SymRef) {
		if branch, ok := strings.CutPrefix(symref, "HEAD:"+headsPrefix); ok {
			r.defaultBranch = branch
		}
	}
}

// CurrentBranch is the short name of the branch that the worktree is on; "" with a detached HEAD, or without a clone.
func (s *Store) CurrentBranch() string {
	target, _ := strings.CutPrefix(s.symbolic("HEAD"), headsPrefix)
	return target
}

// KnownDefaultBranch is the default branch of a remote as the clone has it noted, without asking; "" when it has not.
func (s *Store) KnownDefaultBranch(remoteName string) string {
	prefix := "refs/remotes/" + remoteName + "/"
	branch, ok := strings.CutPrefix(s.symbolic(prefix+"HEAD"), prefix)
	if !ok {
		return ""
	}
	return branch
}

// KnownNames lists the branches that the clone has or saw at a remote, and its tags, by their short names; nothing is asked.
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

// symbolic is what a symbolic ref of the clone points to, "" when it is none.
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

// Known reads the commit that a ref of the clone points to, without asking the remote; false when the clone does not have
// the ref or not all of the commit.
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
