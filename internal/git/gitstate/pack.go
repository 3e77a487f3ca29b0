package gitstate

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// pack encodes the objects that the remote needs for new heads. These are the commits that the remote lacks, and the trees and
// files in which each differs from its parent.
func (p *Publisher) pack(heads []plumbing.Hash) ([]byte, error) {
	c := collector{objects: p.objects, known: map[plumbing.Hash]bool{}}
	for _, head := range heads {
		if err := c.history(head); err != nil {
			return nil, err
		}
	}
	var out bytes.Buffer
	if _, err := packfile.NewEncoder(&out, p.objects, false).Encode(c.send, 0); err != nil {
		return nil, fmt.Errorf("encode pack: %w", err)
	}
	return out.Bytes(), nil
}

// A collector selects the objects for a pack.
type collector struct {
	objects *objects
	known   map[plumbing.Hash]bool // on the remote, or already in send
	send    []plumbing.Hash
}

// history collects new commits oldest first, so that each tree is compared with its parent's.
func (c *collector) history(id plumbing.Hash) error {
	var chain []plumbing.Hash // newest first
	for queue := []plumbing.Hash{id}; len(queue) > 0; queue = queue[1:] {
		commitID := queue[0]
		if c.known[commitID] {
			continue
		}
		c.known[commitID] = true
		if !c.objects.marked(c.objects.created, commitID) {
			continue // the remote has it
		}
		commit, err := c.objects.commit(commitID)
		if err != nil {
			return fmt.Errorf("commit %s: %w", commitID, err)
		}
		chain = append(chain, commitID)
		queue = append(queue, commit.ParentHashes...)
	}
	for _, commitID := range slices.Backward(chain) {
		commit, err := c.objects.commit(commitID)
		if err != nil {
			return fmt.Errorf("commit %s: %w", commitID, err)
		}
		t, err := c.objects.tree(commit.TreeHash)
		if err != nil {
			return err
		}
		c.send = append(c.send, commitID)
		c.add(c.parentTree(commit.ParentHashes), t)
	}
	return nil
}

// parentTree returns the tree of the first parent that is stored, or nil. The objects of that tree need not be sent.
func (c *collector) parentTree(parents []plumbing.Hash) *tree {
	for _, id := range parents {
		if t, err := c.objects.rootTree(id); err == nil {
			return t
		}
	}
	return nil
}

// add collects the objects of t that are not in before, which may be nil.
func (c *collector) add(before, t *tree) {
	if before == nil {
		before = &tree{}
	}
	if c.known[t.id] || before.id == t.id {
		return
	}
	c.known[t.id] = true
	c.send = append(c.send, t.id)
	differences(before, t, func(old, now entry) {
		switch {
		case now.dir != nil:
			c.add(old.dir, now.dir)
		case now.mode == filemode.Submodule: // its commit belongs to another repository
		case now.name != "" && !c.known[now.id]:
			c.known[now.id] = true
			c.send = append(c.send, now.id)
		}
	})
}
