package source

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"strings"
)

// SelfContained tells whether nothing at or below sourcePath mentions a path that goes up ("../", "/..", or a quoted "..")
// or links out of it, so that a tool that works there needs no other file of the tree. It reads every file there, and
// errs on the side of false. Writing a few files for such a Unit instead of a whole repository saves most of the time of a
// short driver run.
func (x *Index) SelfContained(sourcePath string) (bool, error) {
	at, err := x.unitSource(sourcePath)
	if err != nil {
		return false, err
	}
	return x.contained(at, at)
}

func (x *Index) contained(within, e *entry) (bool, error) {
	switch e.file.Mode {
	case ModeDir:
		for _, child := range e.children {
			if ok, err := x.contained(within, child.entry); !ok {
				return false, err
			}
		}
		return true, nil
	case ModeSubmodule:
		return true, nil
	case ModeSymlink:
		target, err := x.follow(e)
		return target != nil && target.below(within), err
	}
	data, err := x.tree.ReadFile(e.file.Path)
	if err != nil {
		return false, err
	}
	for _, up := range []string{"../", "/..", `".."`, "'..'"} {
		if bytes.Contains(data, []byte(up)) {
			return false, nil
		}
	}
	return true, nil
}

// Content is one name for what is at and below a path: paths, modes and blob ids. Links count by their text.
func (x *Index) Content(sourcePath string) (string, error) {
	at, err := x.unitSource(sourcePath)
	if err != nil {
		return "", err
	}
	h := sha256.New()
	at.content(h, at.file.Path)
	return hex.EncodeToString(h.Sum(nil)), nil
}

func (e *entry) content(h hash.Hash, base string) {
	if !e.dir() {
		_, _ = fmt.Fprintf(h, "%q %o %s\n", strings.TrimPrefix(e.file.Path, base), e.file.Mode, e.file.Blob) // a hash takes everything
	}
	for _, child := range e.children {
		child.content(h, base)
	}
}

func (e *entry) below(dir *entry) bool {
	return e == dir || dir.parent == nil || strings.HasPrefix(e.file.Path, dir.file.Path+"/")
}
