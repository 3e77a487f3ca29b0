package gitstate

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// Commit creates a commit in the private store, with the store's identity, the current time and, if there is a signing
// key, a signature. The message ends in exactly one newline.
func (s *Store) Commit(ctx context.Context, t Tree, parents []string, message string) (*Snapshot, error) {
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
	who := object.Signature{Name: identityText(s.identity.Name), Email: identityText(s.identity.Email), When: s.now()}
	c := &object.Commit{Author: who, Committer: who, Message: message, TreeHash: t.root.id}
	for _, p := range parents {
		id, err := parseRevision(p)
		if err != nil {
			return nil, fmt.Errorf("commit: parent %w", err)
		}
		c.ParentHashes = append(c.ParentHashes, id)
	}
	if s.signingKey != nil {
		if err := s.signingKey.sign(c); err != nil {
			return nil, fmt.Errorf("sign commit: %w", err)
		}
	}
	encoded := &plumbing.MemoryObject{}
	if err := c.Encode(encoded); err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	c.Hash = s.objects.create(encoded)
	s.objects.mark(s.objects.created, c.Hash, true)
	s.objects.mark(s.objects.complete, c.Hash, true)
	return s.objects.newSnapshot(c, t.root), nil
}

// identityText removes the characters that would break a commit header, as Git does.
func identityText(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if r == '<' || r == '>' || r == '\n' || r == 0 {
			return -1
		}
		return r
	}, text))
}

// EmptyCommit creates a commit without files.
func (s *Store) EmptyCommit(ctx context.Context, message string, parents ...string) (*Snapshot, error) {
	return s.Commit(ctx, Tree{s.objects.withChunks(nil)}, parents, message)
}
