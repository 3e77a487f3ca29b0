package gittest

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/storage/memory"
)

// A Server is a Git repository in memory that speaks the smart HTTP protocol. A test can make hundreds of requests, and a Git process
// for each would dominate its cost. go-git's own server has neither compare-and-swap nor shallow fetches.
//
// The default branch is main at first. A Server is safe for concurrent use.
type Server struct {
	mu      sync.Mutex
	objects *memory.Storage
	refs    map[string]plumbing.Hash
	packed  map[plumbing.Hash][]byte // cached pack entries
	head    string                   // the ref of the default branch
}

// NewServer returns an empty repository.
func NewServer() *Server {
	return &Server{objects: memory.NewStorage(), refs: map[string]plumbing.Hash{}, packed: map[plumbing.Hash][]byte{},
		head: "refs/heads/main"}
}

// Fork returns an independent copy.
func (s *Server) Fork() *Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	fork := &Server{objects: memory.NewStorage(), refs: maps.Clone(s.refs), packed: maps.Clone(s.packed), head: s.head}
	fork.objects.Objects = maps.Clone(s.objects.Objects)
	return fork
}

// Branches returns the heads by short name.
func (s *Server) Branches() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := map[string]string{}
	for ref, id := range s.refs {
		if branch, ok := strings.CutPrefix(ref, "refs/heads/"); ok {
			out[branch] = id.String()
		}
	}
	return out
}

// SetBranch moves a branch without any check, as a forge does. An empty revision deletes it.
func (s *Server) SetBranch(name, revision string) { s.setRef("refs/heads/"+name, revision) }

// SetDefaultBranch makes HEAD name another branch.
func (s *Server) SetDefaultBranch(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.head = "refs/heads/" + name
}

// SetTag is like SetBranch, for a lightweight tag.
func (s *Server) SetTag(name, revision string) { s.setRef("refs/tags/"+name, revision) }

func (s *Server) setRef(ref, revision string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if revision == "" {
		delete(s.refs, ref)
		return
	}
	s.refs[ref] = plumbing.NewHash(revision)
}

// Drop removes a commit and the refs that point to it, as a forge does some time after a force push.
func (s *Server) Drop(revision string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id := plumbing.NewHash(revision)
	delete(s.objects.Objects, id)
	maps.DeleteFunc(s.refs, func(_ string, head plumbing.Hash) bool { return head == id })
}

// Export copies one commit with its files into a Git directory.
func (s *Server) Export(revision, dir string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	objects := newObjectSet(s.read)
	if _, err := objects.addCommit(plumbing.NewHash(revision)); err != nil {
		return err
	}
	for id := range objects.ids {
		if _, err := os.Stat(loosePath(dir, id)); err == nil {
			continue
		}
		if err := writeLoose(loosePath(dir, id), s.objects.Objects[id]); err != nil {
			return err
		}
	}
	return nil
}

func loosePath(dir string, id plumbing.Hash) string {
	return filepath.Join(dir, "objects", id.String()[:2], id.String()[2:])
}

func writeLoose(path string, o plumbing.EncodedObject) error {
	var data bytes.Buffer
	if err := deflate(&data, fmt.Sprintf("%s %d\x00", o.Type(), o.Size()), o); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, data.Bytes(), 0o644)
}
