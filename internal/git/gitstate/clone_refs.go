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

// CurrentBranch returns the short name of the branch that is checked out. It returns "" for a detached HEAD, and without a
// clone.
func (c *Clone) CurrentBranch() string {
	target, _ := strings.CutPrefix(c.symbolic("HEAD"), headsPrefix)
	return target
}

// KnownDefaultBranch returns a remote's default branch as recorded in the clone, or "".
func (c *Clone) KnownDefaultBranch(remoteName string) string {
	prefix := "refs/remotes/" + remoteName + "/"
	branch, ok := strings.CutPrefix(c.symbolic(prefix+"HEAD"), prefix)
	if !ok {
		return ""
	}
	return branch
}

// KnownNames lists the clone's local and remote-tracking branches and its tags. It does not use the network.
func (c *Clone) KnownNames(remoteName string) (branches, tags []string) {
	if c == nil {
		return nil, nil
	}
	refs, err := c.refs().IterReferences()
	if err != nil {
		return nil, nil
	}
	_ = refs.ForEach(func(ref *plumbing.Reference) error { // after an error, the names so far are returned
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

// symbolic returns the target of a symbolic ref of the clone, or "". The result is cached, because reading it starts a process.
func (c *Clone) symbolic(name string) string {
	if c == nil {
		return ""
	}
	c.symbolicMu.Lock()
	defer c.symbolicMu.Unlock()
	target, cached := c.symbolicRefs[name]
	if !cached {
		target = c.readSymbolic(name)
		c.symbolicRefs[name] = target
	}
	return target
}

func (c *Clone) readSymbolic(name string) string {
	// Only Git reads every ref format. It exits with 1 for a ref that is not symbolic.
	out, err := c.git(context.Background(), nil, "symbolic-ref", "--quiet", name)
	exit, exited := errors.AsType[*exec.ExitError](err)
	notSymbolic := exited && exit.ExitCode() == 1
	if err == nil || notSymbolic {
		return strings.TrimSpace(string(out))
	}
	ref, err := c.refs().Reference(plumbing.ReferenceName(name))
	if err != nil || ref.Type() != plumbing.SymbolicReference {
		return ""
	}
	return ref.Target().String()
}

// refs reads the clone's loose and packed refs without Git.
func (c *Clone) refs() *filesystem.Storage {
	return filesystem.NewStorage(dotgit.NewRepositoryFilesystem(osfs.New(c.gitDir), osfs.New(c.commonDir)), nil)
}
