package validation

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// inputTrees are the trees from which inputs are selected.
type inputTrees struct {
	files *source.Index
	// committed is HEAD if the worktree uses Git LFS, which hides pointer files; otherwise nil.
	committed *source.Index
}

// sources refuses inputs that no apply can have: files that Git LFS or a submodule keeps elsewhere, names that are not UTF-8,
// links that leave the repository. A path that does not exist may be right in another commit, so it is warned of.
func (v *validation) sources(u *resource.AuthoredUnit) error {
	s := u.Source()
	if s == nil || s.Revision != "" { // a pinned source is not in this tree
		return nil
	}
	trees, err := v.inputs()
	if err != nil {
		return err
	}
	var problem *source.InputError
	err = trees.check(s)
	if err == nil {
		analysis := v.drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec, Tree: trees.files.FileSystem()})
		v.unhashed(u, analysis, trees.files)
		v.submodules(u, analysis, trees.files)
		if v.analyzeFiles {
			v.fileUsage(u, analysis, trees.files)
			v.scriptFiles(u, trees.files)
		}
	}
	if !errors.As(err, &problem) {
		return err
	}
	if errors.Is(problem, source.ErrMissing) || errors.Is(problem, source.ErrNoMatch) {
		if !stack.HasExpression(problem.Pattern) { // lint reports the cause
			v.warn(v.missingSource(u, problem))
		}
		return nil
	}
	for _, of := range []error{source.ErrLFS, source.ErrSubmodule, source.ErrNotUTF8, source.ErrLeavesTree, source.ErrTooBroad} {
		if errors.Is(problem, of) {
			pointer := "/spec" + problem.Pointer()
			line, column := u.Spec.Locate(problem.Pointer())
			return &document.Error{File: u.File, Line: line, Column: column, Pointer: pointer, Message: problem.Error()}
		}
	}
	return nil
}

// missingSource reports a missing source and suggests a similar directory.
func (v *validation) missingSource(u *resource.AuthoredUnit, problem *source.InputError) *document.Error {
	at, what, fix := problem.Pointer(), fmt.Sprintf("%q matches no file", problem.Pattern), "correct the pattern, or remove it"
	if problem.Index == source.NoIndex {
		at, what, fix = "/source/path", fmt.Sprintf("there is no directory %q", problem.Pattern), "correct the path"
		if meant := v.nearestDirectory(problem.Pattern); meant != "" {
			fix = fmt.Sprintf("did you mean %q?", meant)
		}
	}
	line, column := u.Spec.Locate(at)
	return &document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + at,
		Message: what + ", and the Unit cannot be applied without it", Fix: fix}
}

// nearestDirectory corrects each misspelt part of a path. It returns "" if that leads to no directory.
func (v *validation) nearestDirectory(dir string) string {
	corrected := "."
	for part := range strings.SplitSeq(path.Clean(dir), "/") {
		entries, err := fs.ReadDir(v.tree, corrected)
		if err != nil {
			return ""
		}
		var names []string
		for _, e := range entries {
			if e.IsDir() {
				names = append(names, e.Name())
			}
		}
		if part = wording.Nearest(part, names); part == "" {
			return ""
		}
		corrected = path.Join(corrected, part)
	}
	if corrected == path.Clean(dir) { // it has no file that Git would commit
		return ""
	}
	return corrected
}

func (c Validator) inputTrees(ctx context.Context) (inputTrees, error) {
	var trees inputTrees
	worktree, err := c.Sources(ctx)
	if err != nil {
		return trees, err
	}
	if trees.files, err = source.NewIndex(worktree); err != nil || !trees.files.UsesLFS() {
		return trees, err
	}
	if head, known := c.Repository.Store.Known(ctx, "HEAD"); known {
		trees.committed, err = source.NewIndex(source.OfCommit(head))
	}
	return trees, err
}

func (c inputTrees) check(s *resource.Source) error {
	selected, err := c.files.Select(s)
	if err == nil {
		err = c.files.CheckPointers(selected)
	}
	if err != nil || c.committed == nil {
		return err
	}
	selected, err = c.committed.Select(s)
	if err != nil {
		return nil //nolint:nilerr // only the worktree is validated
	}
	return c.committed.CheckPointers(selected)
}
