package authored

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A Selection names the documents of a request.
type Selection struct {
	// Root is the absolute path of the repository. Directory is the absolute path at which relative Files start.
	Root, Directory string
	// Tree holds the repository's files: those of a commit if Committed is set, and otherwise those of the worktree.
	Tree      *Tree
	Committed bool
	// Files are paths of documents and directories, or "-" for standard input.
	Files []string
	// Own selects the Collections in addition to Files.
	Own bool
	// Collections are the directories of the environment's own documents in the Tree.
	Collections []string
	// SkipInvalid leaves out the files that cannot be read or admitted, instead of failing.
	SkipInvalid bool
	// Skipped is called for each directory with the files that are not documents, even if there are none.
	Skipped func(dir string, skipped []string)
}

// A SelectionError reports a usage error in a Selection.
type SelectionError struct{ Message string }

func (e *SelectionError) Error() string { return e.Message }

// stdin is the path of standard input.
const stdin = "-"

// A selected is the location of a file or directory that a Selection names.
type selected struct {
	shown string // the display path, relative to the repository if possible
	tree  *Tree
	path  string // in the tree; "-" is standard input
	// listed is set for a Stack that an Environment lists. The paths are then those of the Environment.
	listed *ListedStack
}

// placed returns an error from reading the file with the file's display path in it.
func (f selected) placed(err error) error {
	if invalid, ok := errors.AsType[*document.Error](err); ok {
		shown := *invalid
		shown.File = f.shown
		return &shown
	}
	return fmt.Errorf("read %s: %w", f.shown, err)
}

// A selector finds the files of a Selection.
type selector struct {
	Selection
	opened []*os.Root // of paths outside of the repository
}

func (s *selector) close() {
	for _, root := range s.opened {
		_ = root.Close() // it was only read from
	}
}

// expand lists the files of all arguments in order. For ownOnly, see Read.
func (s *selector) expand() (out []selected, ownOnly bool, err error) {
	if slices.Contains(s.Files, stdin) {
		if s.Committed {
			return nil, false, &SelectionError{"standard input cannot be read together with --source-revision; commit the document and name its file"}
		}
		out = append(out, selected{shown: stdin, path: stdin})
	}
	ownOnly = true
	for _, arg := range s.Files {
		if arg == stdin {
			ownOnly = false
			continue
		}
		at, files, err := s.argument(arg)
		own := at.tree == s.Tree && slices.Contains(s.Collections, at.path)
		ownOnly = ownOnly && own
		if own && errors.Is(err, fs.ErrNotExist) {
			err = nil // Git has no empty directories
		}
		if err != nil {
			return nil, false, err
		}
		out = append(out, files...)
	}
	if !s.Own {
		return out, ownOnly, nil
	}
	for _, collection := range s.Collections {
		files, err := s.list(selected{shown: collection, tree: s.Tree, path: collection})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, false, err
		}
		out = append(out, files...)
	}
	return out, ownOnly, nil
}

// argument resolves one --file value, which is a file or a directory. It returns its location and the documents there.
func (s *selector) argument(arg string) (selected, []selected, error) {
	absolute := platform.Absolute(s.Directory, arg)
	at, err := s.place(arg, filepath.Clean(absolute))
	if err != nil {
		return at, nil, err
	}
	files, err := s.list(at)
	switch {
	case errors.Is(err, fs.ErrNotExist) && s.Committed:
		err = missingPath(at.shown, "file does not exist in the source revision")
	case errors.Is(err, fs.ErrNotExist):
		err = missingPath(at.shown, "file does not exist")
	case errors.Is(err, ErrNoDocument):
		err = &document.Error{File: at.shown, Message: err.Error(), Fix: "name a document or a directory of documents"}
	}
	return at, files, err
}

// A missingPathError is a *document.Error that matches fs.ErrNotExist.
type missingPathError struct{ invalid *document.Error }

func (e missingPathError) Error() string { return e.invalid.Error() }

func (e missingPathError) Is(target error) bool { return target == fs.ErrNotExist }

func (e missingPathError) Unwrap() error { return e.invalid }

func missingPath(shown, message string) error {
	return missingPathError{&document.Error{File: shown, Message: message, Fix: "name a document or a directory of documents"}}
}

// place returns the Tree that contains a path, and the path within it. It opens a separate Tree for a path outside the repository.
func (s *selector) place(arg, absolute string) (selected, error) {
	real := absolute
	rel, inside := Within(s.Root, absolute)
	if !inside {
		// The path of the working directory or repository may contain a link.
		if resolved, err := filepath.EvalSymlinks(absolute); err == nil {
			real = resolved
		} else if dir, err := filepath.EvalSymlinks(filepath.Dir(absolute)); err == nil {
			real = filepath.Join(dir, filepath.Base(absolute))
		}
		rel, inside = Within(s.Root, real)
	}
	switch {
	case inside:
		return selected{shown: rel, tree: s.Tree, path: rel}, nil
	case s.Committed:
		return selected{}, &SelectionError{fmt.Sprintf("%s is outside the repository %s, so it is not in the source revision; name a path inside", arg, s.Root)}
	}
	info, err := os.Stat(real)
	if err != nil {
		return selected{}, missingPath(arg, "file does not exist")
	}
	dir := real
	file := "."
	if !info.IsDir() {
		dir = filepath.Dir(real)
		file = filepath.Base(real)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return selected{}, fmt.Errorf("read %s: %w", arg, err)
	}
	s.opened = append(s.opened, root)
	files, ok := root.FS().(Files)
	if !ok {
		return selected{}, fmt.Errorf("read %s: %w", arg, errors.ErrUnsupported)
	}
	return selected{shown: arg, tree: Follow(files), path: file}, nil
}

// Within returns a slash-separated path relative to dir, or false if it is outside dir.
func Within(dir, absolute string) (string, bool) {
	rel, err := filepath.Rel(dir, absolute)
	if err != nil || !filepath.IsLocal(rel) {
		return "", false
	}
	return filepath.ToSlash(rel), true
}

// list finds the documents at or below a path, and reports the skipped files.
func (s *selector) list(at selected) ([]selected, error) {
	listing, err := List(at.tree, at.path)
	if err != nil {
		if at.tree != s.Tree {
			err = relocated(err, at.shown)
		}
		return nil, err
	}
	s.Skipped(at.shown, listing.Skipped)
	var out []selected
	for _, file := range listing.Documents {
		shown := file
		switch {
		case at.tree == s.Tree:
		case at.path == ".":
			shown = path.Join(at.shown, file)
		default:
			shown = at.shown
		}
		out = append(out, selected{shown: shown, tree: at.tree, path: file})
	}
	for _, stack := range listing.Stacks {
		out = append(out, selected{shown: stack.File, tree: at.tree, path: stack.File, listed: &stack})
	}
	return out, nil
}

// relocated prefixes the file names in err with shown. It is for errors from a directory outside the repository, whose names are
// relative to that directory.
func relocated(err error, shown string) error {
	var several interface{ Unwrap() []error }
	if errors.As(err, &several) {
		var out []error
		for _, part := range several.Unwrap() {
			out = append(out, relocated(part, shown))
		}
		return errors.Join(out...)
	}
	var invalid *document.Error
	if !errors.As(err, &invalid) {
		return err
	}
	moved := *invalid
	moved.File = path.Join(shown, invalid.File)
	return &moved
}

// HasDocuments reports whether an environment has Units or Stacks. Unreadable ones count, and are reported when they are read.
func HasDocuments(tree *Tree, environmentsPath, environment string) bool {
	return slices.ContainsFunc(Collections(environmentsPath, environment), func(dir string) bool {
		places, err := Places(tree, dir)
		return err != nil || len(places) > 0
	})
}
