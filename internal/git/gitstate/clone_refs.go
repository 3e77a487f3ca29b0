package gitstate

import (
	"context"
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

// symbolic returns the target of a symbolic ref of the clone, or "". The result is cached, because reading it may start a process.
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

// reftableHead is the target in the file HEAD of a clone that keeps its refs in another format than files.
const reftableHead = "refs/heads/.invalid"

func (c *Clone) readSymbolic(name string) string {
	if list, err := c.refList(); err == nil && !list.ids[name].IsZero() {
		return list.targets[name]
	}
	// The target may be a branch without commits.
	ref, err := c.refs().Reference(plumbing.ReferenceName(name))
	if err != nil || ref.Type() != plumbing.SymbolicReference {
		return ""
	}
	if ref.Target() != reftableHead {
		return ref.Target().String()
	}
	out, _ := c.git(context.Background(), nil, "symbolic-ref", "--quiet", name) // fails for a detached HEAD
	return strings.TrimSpace(string(out))
}

// refs reads the clone's loose and packed refs without Git.
func (c *Clone) refs() *filesystem.Storage {
	return filesystem.NewStorage(dotgit.NewRepositoryFilesystem(osfs.New(c.gitDir), osfs.New(c.commonDir)), nil)
}
