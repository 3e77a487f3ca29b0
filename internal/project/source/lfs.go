package source

import (
	"bytes"
	"errors"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// ErrLFS reports a Git LFS pointer in place of a file.
var ErrLFS = errors.New("is a Git LFS pointer, not the file itself")

// maxPointer is the size limit in the Git LFS specification.
const maxPointer = 1024

// isPointer reports whether content is a Git LFS pointer.
func isPointer(data []byte) bool {
	if len(data) >= maxPointer {
		return false
	}
	for _, version := range []string{"version https://git-lfs.github.com/spec/v1\n", "version https://hawser.github.com/spec/v1\n"} {
		if bytes.HasPrefix(data, []byte(version)) {
			return bytes.Contains(data, []byte("\noid sha256:")) && bytes.Contains(data, []byte("\nsize "))
		}
	}
	return false
}

// UsesLFS reports whether any .gitattributes file enables Git LFS.
func (x *Index) UsesLFS() bool { return x.root.usesLFS(x.tree) }

func (e *entry) usesLFS(t Tree) bool {
	for _, child := range e.children {
		if child.dir() && child.usesLFS(t) {
			return true
		}
		if child.name != ".gitattributes" || child.file.Symlink() || child.dir() {
			continue
		}
		if data, err := t.ReadFile(child.file.Path); err == nil && strings.Contains(string(data), "filter=lfs") {
			return true
		}
	}
	return false
}

// CheckPointers refuses inputs that are Git LFS pointers, as Hash does; the error is an *InputError.
func (x *Index) CheckPointers(inputs []Input) error {
	for _, in := range inputs {
		if in.File.Symlink() || in.File.Mode == ModeSubmodule {
			continue
		}
		x.mu.Lock()
		pointer, known := x.pointers[in.File.Path]
		x.mu.Unlock()
		if !known {
			data, err := x.tree.ReadFile(in.File.Path)
			if err != nil {
				return err
			}
			pointer = isPointer(data)
			x.mu.Lock()
			x.pointers[in.File.Path] = pointer
			x.mu.Unlock()
		}
		if pointer {
			return pointerError(in)
		}
	}
	return nil
}

func pointerError(in Input) error {
	return &InputError{Index: in.Index, Extra: in.Extra, Pattern: in.Pattern, File: in.File.Path, Err: ErrLFS}
}

func lfsRemedy(file string) string {
	return "; LFS objects are not downloaded: store the file in Git (git lfs migrate export --include=" + wording.ShellWord(path.Clean(file)) + "), or leave it out of the inputs"
}
