package gittest

import (
	"sort"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// A Content is a commit as plain values.
type Content struct {
	// Files holds the text of each file by its slash-separated path.
	Files   map[string]string
	Parents []string
	Message string
	Time    time.Time
	// Authored is the author date for Store, if that is not Time, as after a rebase.
	Authored time.Time
}

// In Content.Files, these precede the target of a symbolic link, and the text of an executable file.
const (
	LinkTo     = "symbolic link to "
	Executable = "executable file with "
)

// Read returns the content of a commit.
func (s *Server) Read(revision string) (Content, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	commit, err := object.GetCommit(s.objects, plumbing.NewHash(revision))
	if err != nil {
		return Content{}, err
	}
	c := Content{Files: map[string]string{}, Message: commit.Message, Time: commit.Committer.When}
	for _, parent := range commit.ParentHashes {
		c.Parents = append(c.Parents, parent.String())
	}
	files, err := commit.Files()
	if err != nil {
		return Content{}, err
	}
	err = files.ForEach(func(f *object.File) (err error) {
		c.Files[f.Name], err = f.Contents()
		if f.Mode == filemode.Symlink {
			c.Files[f.Name] = LinkTo + c.Files[f.Name]
		}
		if f.Mode == filemode.Executable {
			c.Files[f.Name] = Executable + c.Files[f.Name]
		}
		return err
	})
	return c, err
}

// Store creates a commit and returns its ID. It moves no branch.
func (s *Server) Store(c Content) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tree, err := s.storeTree(c.Files)
	if err != nil {
		return "", err
	}
	author := object.Signature{Name: string(Anybody), Email: string(Anybody) + "@example.test", When: c.Time}
	commit := &object.Commit{Author: author, Committer: author, Message: c.Message, TreeHash: tree}
	if !c.Authored.IsZero() {
		commit.Author.When = c.Authored
	}
	for _, parent := range c.Parents {
		commit.ParentHashes = append(commit.ParentHashes, plumbing.NewHash(parent))
	}
	id, err := s.storeObject(commit)
	return id.String(), err
}

func (s *Server) storeTree(files map[string]string) (plumbing.Hash, error) {
	tree := &object.Tree{}
	dirs := map[string]map[string]string{}
	for path, text := range files {
		if dir, rest, nested := strings.Cut(path, "/"); nested {
			if dirs[dir] == nil {
				dirs[dir] = map[string]string{}
			}
			dirs[dir][rest] = text
			continue
		}
		mode := filemode.Regular
		if target, isLink := strings.CutPrefix(text, LinkTo); isLink {
			mode, text = filemode.Symlink, target
		} else if script, isExecutable := strings.CutPrefix(text, Executable); isExecutable {
			mode, text = filemode.Executable, script
		}
		id, err := s.storeBlob(text)
		if err != nil {
			return id, err
		}
		tree.Entries = append(tree.Entries, object.TreeEntry{Name: path, Mode: mode, Hash: id})
	}
	for dir, files := range dirs {
		id, err := s.storeTree(files)
		if err != nil {
			return id, err
		}
		tree.Entries = append(tree.Entries, object.TreeEntry{Name: dir, Mode: filemode.Dir, Hash: id})
	}
	sort.Sort(object.TreeEntrySorter(tree.Entries))
	return s.storeObject(tree)
}

func (s *Server) storeBlob(text string) (plumbing.Hash, error) {
	blob := &plumbing.MemoryObject{}
	blob.SetType(plumbing.BlobObject)
	if _, err := blob.Write([]byte(text)); err != nil {
		return plumbing.ZeroHash, err
	}
	return s.objects.SetEncodedObject(blob)
}

func (s *Server) storeObject(o object.Object) (plumbing.Hash, error) {
	encoded := s.objects.NewEncodedObject()
	if err := o.Encode(encoded); err != nil {
		return plumbing.ZeroHash, err
	}
	return s.objects.SetEncodedObject(encoded)
}
