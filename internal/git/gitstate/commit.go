package gitstate

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// A Committer creates trees and commits in the private store.
type Committer struct {
	objects    *objects
	identity   Identity
	signingKey *SigningKey
	now        func() time.Time
}

// Commit creates a commit in the private store, with the store's identity, the current time and, if there is a signing
// key, a signature. The message ends in exactly one newline.
func (c *Committer) Commit(ctx context.Context, t Tree, parents []string, message string) (*Snapshot, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if t.root == nil {
		return nil, errors.New("commit: there is no tree")
	}
	message = strings.TrimRight(message, "\n") + "\n"
	if message == "\n" || strings.ContainsRune(message, 0) {
		return nil, fmt.Errorf("commit: the message %q is empty or has a NUL character", message)
	}
	who := object.Signature{Name: identityText(c.identity.Name), Email: identityText(c.identity.Email), When: c.now()}
	commit := &object.Commit{Author: who, Committer: who, Message: message, TreeHash: t.root.id}
	for _, p := range parents {
		id, err := parseRevision(p)
		if err != nil {
			return nil, fmt.Errorf("commit: parent %w", err)
		}
		commit.ParentHashes = append(commit.ParentHashes, id)
	}
	if c.signingKey != nil {
		if err := c.signingKey.sign(commit); err != nil {
			return nil, fmt.Errorf("sign commit: %w", err)
		}
	}
	return c.store(t.root, commit)
}

// store adds a commit with the tree root to the private store.
func (c *Committer) store(root *tree, commit *object.Commit) (*Snapshot, error) {
	encoded := &plumbing.MemoryObject{}
	if err := commit.Encode(encoded); err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	commit.Hash = c.objects.create(encoded)
	c.objects.mark(c.objects.created, commit.Hash, true)
	c.objects.mark(c.objects.complete, commit.Hash, true)
	return c.objects.newSnapshot(commit, root), nil
}

// identityText removes the characters that would break a commit header, as Git does.
func identityText(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if strings.ContainsRune("<>\n\x00", r) {
			return -1
		}
		return r
	}, text))
}

// EmptyCommit creates a commit without files.
func (c *Committer) EmptyCommit(ctx context.Context, message string, parents ...string) (*Snapshot, error) {
	return c.Commit(ctx, Tree{c.objects.withChunks(nil)}, parents, message)
}
