package clone

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

const headsPrefix = "refs/heads/"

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

// ListedRef returns the target of HEAD, or of a branch or tag by its full name. It is zero if there is no such ref. The refs are listed
// once, so later changes are not seen. An error means that they cannot be listed; RevParse may still find this one.
func (c *Clone) ListedRef(name string) (plumbing.Hash, error) {
	list, err := c.refList()
	return list.ids[name], err
}

// RevParse returns the object that "git rev-parse" finds for a revision. It returns false if there is none, or if Git is not installed.
// The revision must not begin with a dash.
func (c *Clone) RevParse(ctx context.Context, revision string) (plumbing.Hash, bool) {
	out, err := c.git(ctx, nil, "rev-parse", "--verify", "--quiet", revision)
	id := strings.TrimSpace(string(out))
	return plumbing.NewHash(id), err == nil && plumbing.IsHash(id)
}

// FindRef returns the target of the ref that a short or full name means by Git's rules. It reads the ref's files without Git.
func (c *Clone) FindRef(name string) (plumbing.Hash, bool) {
	for _, rule := range plumbing.RefRevParseRules {
		ref, err := storer.ResolveReference(c.refs(), plumbing.ReferenceName(fmt.Sprintf(rule, name)))
		if err == nil && !ref.Hash().IsZero() {
			return ref.Hash(), true
		}
	}
	return plumbing.ZeroHash, false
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

// A refList has the clone's HEAD, its local and remote-tracking branches and its tags, by their full names. A run asks about many
// refs, and each question would start Git. So the refs are listed once, and later changes to them are not seen.
type refList struct {
	// ids lacks a symbolic ref whose target does not exist.
	ids map[string]plumbing.Hash
	// targets has the targets of the symbolic refs among ids.
	targets map[string]string
}

var listedPrefixes = []string{headsPrefix, "refs/remotes/", "refs/tags/"}

// readRefList lists the refs with Git, because only Git reads every ref format. Without Git, it reads their files.
func (c *Clone) readRefList() (refList, error) {
	const format = "--format=%(objectname) %(refname) %(symref) %(HEAD)"
	out, err := c.git(context.Background(), nil, append([]string{"for-each-ref", format}, listedPrefixes...)...)
	if err != nil {
		return c.readRefFiles()
	}
	list := refList{ids: map[string]plumbing.Hash{}, targets: map[string]string{}}
	// Git marks no branch if HEAD is detached.
	if head, err := c.refs().Reference(plumbing.HEAD); err == nil && head.Type() == plumbing.HashReference {
		list.add("HEAD", head.Hash(), "")
	}
	for line := range strings.Lines(string(out)) {
		id, rest, _ := strings.Cut(line, " ")
		name, rest, _ := strings.Cut(rest, " ")
		target, mark, _ := strings.Cut(rest, " ")
		list.add(name, plumbing.NewHash(id), target)
		if strings.HasPrefix(mark, "*") {
			list.add("HEAD", plumbing.NewHash(id), name)
		}
	}
	return list, nil
}

// readRefFiles lists the loose and packed refs without Git.
func (c *Clone) readRefFiles() (refList, error) {
	files := c.refs()
	refs, err := files.IterReferences()
	if err != nil {
		return refList{}, err
	}
	list := refList{ids: map[string]plumbing.Hash{}, targets: map[string]string{}}
	err = refs.ForEach(func(ref *plumbing.Reference) error {
		name := ref.Name().String()
		if name != "HEAD" && !slices.ContainsFunc(listedPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return nil
		}
		if ref.Type() == plumbing.HashReference {
			list.add(name, ref.Hash(), "")
		} else if target, err := storer.ResolveReference(files, ref.Target()); err == nil {
			list.add(name, target.Hash(), target.Name().String())
		}
		return nil
	})
	return list, err
}

// add records a ref. target is "" unless the ref is symbolic.
func (l refList) add(name string, id plumbing.Hash, target string) {
	l.ids[name] = id
	if target != "" {
		l.targets[name] = target
	}
}

// PackedRefs returns the clone's branches and tags in the format of the file packed-refs.
func (c *Clone) PackedRefs() (string, error) {
	list, err := c.refList()
	if err != nil {
		return "", err
	}
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(list.ids)) {
		if name != "HEAD" {
			fmt.Fprintln(&lines, list.ids[name], name)
		}
	}
	return lines.String(), nil
}
