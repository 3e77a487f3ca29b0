package ownership

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxErrors limits the errors per document, because locating each takes time.
const maxErrors = 100

// ErrorsAt returns the errors of an analysis with their positions in an authored document.
func ErrorsAt(u *resource.AuthoredUnit, analysis driver.Analysis) error {
	var errs []error
	for i, f := range analysis.Errors {
		if i == maxErrors {
			errs = append(errs, &document.Error{File: u.File, Line: 1,
				Message: fmt.Sprintf("has %d more errors like these", len(analysis.Errors)-i), Fix: "correct these first"})
			break
		}
		errs = append(errs, u.ErrorAt(f.Pointer, f.Detail, f.Fix))
	}
	return u.LocateErrors(errors.Join(errs...))
}

// A Worktree is a driver.Tree of files on disk. Dir is their directory, and is used only to tell worktrees apart in ID.
type Worktree struct {
	fs.FS
	Dir string
}

// ReadFile implements driver.Tree.
func (w Worktree) ReadFile(name string) ([]byte, error) { return fs.ReadFile(w.FS, name) }

// ReadDir implements driver.Tree. It describes a symbolic link as the file or directory that it leads to.
func (w Worktree) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(w.FS, name)
	for i, e := range entries {
		if e.Type()&fs.ModeSymlink == 0 {
			continue
		}
		if info, err := fs.Stat(w.FS, path.Join(name, e.Name())); err == nil {
			entries[i] = fs.FileInfoToDirEntry(info)
		}
	}
	return entries, err
}

// ID implements driver.Tree. The path is enough to identify the content, because no file changes during a validation.
func (w Worktree) ID(name string) string { return "worktree " + w.Dir + " " + name }

// Real implements driver.Tree.
func (w Worktree) Real(name string) (string, bool) {
	_, err := fs.Stat(w.FS, name)
	return strings.TrimPrefix(path.Clean("/"+name), "/"), err == nil
}
