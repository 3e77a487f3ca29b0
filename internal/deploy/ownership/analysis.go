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

// maxFaults is how many faults of one document are told: each has to be found in it.
const maxFaults = 100

// FaultsAt are the errors of an analysis, located in an authored document.
func FaultsAt(u *resource.AuthoredUnit, analysis driver.Analysis) error {
	var faults []error
	for i, f := range analysis.Errors {
		if i == maxFaults {
			faults = append(faults, &document.Error{File: u.File, Line: 1,
				Message: fmt.Sprintf("has %d more errors like these", len(analysis.Errors)-i), Fix: "correct these first"})
			break
		}
		line, column := u.Spec.Locate(f.Pointer)
		faults = append(faults, &document.Error{File: u.File, Line: line, Column: column,
			Pointer: u.At + "/spec" + f.Pointer, Message: f.Detail, Fix: f.Fix})
	}
	return errors.Join(faults...)
}

// A Worktree are the files of a worktree as static analysis reads them: as they are on disk. Dir tells it from other worktrees.
type Worktree struct {
	fs.FS
	Dir string
}

// ReadFile implements driver.Tree.
func (w Worktree) ReadFile(name string) ([]byte, error) { return fs.ReadFile(w.FS, name) }

// ReadDir implements driver.Tree. What a link leads to is shown in its place.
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

// ID implements driver.Tree: nothing changes while a validation runs.
func (w Worktree) ID(name string) string { return "worktree " + w.Dir + " " + name }

// Real implements driver.Tree.
func (w Worktree) Real(name string) (string, bool) {
	_, err := fs.Stat(w.FS, name)
	return strings.TrimPrefix(path.Clean("/"+name), "/"), err == nil
}
