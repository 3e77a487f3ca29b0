package gitstate

import (
	"context"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/storer"
)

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

// KnownBranch is [Store.Known] for the full name of a local or remote-tracking branch. It does not see the changes that were made after
// the run's first question about the clone's refs.
func (s *Store) KnownBranch(ctx context.Context, ref string) (*Snapshot, bool) {
	if s.Clone == nil {
		return nil, false
	}
	list, err := s.Clone.refList()
	if err != nil { // a damaged ref does not hide the others
		return s.Known(ctx, ref)
	}
	head, exists := list.ids[ref]
	if !exists {
		return nil, false
	}
	commit, err := s.objects.peel(head)
	if err != nil {
		return nil, false
	}
	return s.Stored(commit.String())
}
