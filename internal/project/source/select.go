package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// The causes of an *InputError.
var (
	// ErrUnsafePath is for a path that is empty, absolute or has a ".." component.
	ErrUnsafePath = errors.New("unsafe path")
	// ErrMissing is for a path without wildcard that does not exist.
	ErrMissing = errors.New("does not exist")
	// ErrNoMatch is for a pattern with a wildcard that matches nothing.
	ErrNoMatch = errors.New("matches nothing")
	// ErrLeavesTree is for a symbolic link that leads out of the source tree.
	ErrLeavesTree = errors.New("symbolic link leads out of the source tree")
	// ErrSubmodule is for a git submodule that source.extraInputs does not select. Its files are not in the tree.
	ErrSubmodule = errors.New("is a git submodule")
	// ErrNotUTF8 is for a file whose name is not UTF-8: the input hash cannot have it.
	ErrNotUTF8 = errors.New("has a name that is not UTF-8")
	// ErrTooBroad is for a pattern that loops through symbolic links.
	ErrTooBroad = errors.New("visits too many paths")
)

// NoIndex is the Index of an InputError about source.path.
const NoIndex = -1

// An InputError reports an invalid path or pattern in a Unit's source.
type InputError struct {
	// Index is the position in source.inputs, or NoIndex for source.path.
	Index int
	// Extra makes Index a position in source.extraInputs.
	Extra bool
	// Pattern is the path or pattern as authored.
	Pattern string
	// File is the offending path in the source tree, if any.
	File string
	// Err is one of the errors above, or that of reading the tree.
	Err error
}

// URLAdvice returns the remedy for a source.path that is the address of a repository, or "" for any other error.
func (e *InputError) URLAdvice() string {
	isURL := strings.Contains(e.Pattern, "://") || strings.HasPrefix(e.Pattern, "git@") || strings.HasPrefix(e.Pattern, "github.com/")
	if !isURL || e.Index != NoIndex {
		return ""
	}
	return "source.path names a directory of this repository; for a remote Terraform module, add a directory with a module block that calls it"
}

// Error returns the problem and its remedy. Pointer returns its location.
func (e *InputError) Error() string {
	file := ""
	if e.File != "" && e.File != e.Pattern {
		file = fmt.Sprintf(": %q", e.File)
	}
	s := fmt.Sprintf("%q%s: %v", e.Pattern, file, e.Err)
	switch {
	case e.URLAdvice() != "":
		return s + "; " + e.URLAdvice()
	case errors.Is(e.Err, ErrUnsafePath):
		return s + `; use a relative path below the repository, not empty and without ".."`
	case errors.Is(e.Err, ErrMissing) && e.Index == NoIndex:
		return s + " in the source revision; a path starts at the repository's root; correct the path, or commit the file"
	case errors.Is(e.Err, ErrMissing):
		return s + " in the source revision; correct the path, or commit the file"
	case errors.Is(e.Err, ErrNoMatch):
		return s + " in the source revision; correct the pattern, or remove it"
	case errors.Is(e.Err, ErrLeavesTree):
		return s + "; replace the link with its target, or leave it out of the inputs"
	case errors.Is(e.Err, ErrSubmodule):
		return s + "; add it to source.extraInputs and fetch it in spec.prepare, copy its files into the repository, or leave it out of the inputs"
	case errors.Is(e.Err, ErrLFS):
		return s + lfsRemedy(cmp.Or(e.File, e.Pattern))
	case errors.Is(e.Err, ErrNotUTF8):
		return s + "; rename it, or leave it out of the inputs"
	case errors.Is(e.Err, ErrTooBroad):
		return s + "; name the directories that you mean"
	}
	return s
}

func (e *InputError) Unwrap() error { return e.Err }

// Pointer is the JSON Pointer of the invalid value from the Unit's spec: "/source/path" or "/source/inputs/2".
func (e *InputError) Pointer() string {
	if e.Extra {
		return fmt.Sprintf("/source/extraInputs/%d", e.Index)
	}
	if e.Index < 0 {
		return "/source/path"
	}
	return fmt.Sprintf("/source/inputs/%d", e.Index)
}

// CheckPath checks that source.path or an entry of source.inputs is safe: not empty, not absolute, and without a ".."
// component. The error is an *InputError without index.
func CheckPath(path string) error {
	if path == "" || strings.HasPrefix(path, "/") || slices.Contains(strings.Split(path, "/"), "..") {
		return &InputError{Index: NoIndex, Pattern: path, Err: ErrUnsafePath}
	}
	return nil
}

// An Input is one file, symbolic link or submodule that belongs to a Unit.
type Input struct {
	// Path is as in the input hash: relative to source.path when the Unit has inputs, else to the root of the tree.
	Path string
	// File is the entry of the tree, with linked directories resolved.
	File File
	// Index, Extra and Pattern identify the first pattern that selects the file, as in InputError.
	Index   int
	Extra   bool
	Pattern string
}

// Select returns the files that a Unit's input hash covers, sorted by path. They are the matches of source.inputs, or everything below
// source.path, plus the matches of source.extraInputs. The paths of extra inputs get a leading slash, so they cannot collide with the
// others. Errors about a path are an *InputError.
//
// The tree does not hold the files of a submodule. Selecting one is therefore an error, unless source.extraInputs selects it too:
// that is how the user states that the Unit fetches the submodule itself.
func (x *Index) Select(src *resource.Source) ([]Input, error) {
	extra, extraErr := x.SelectExtra(src)
	accepts := func(submodule File) bool {
		if extraErr != nil {
			return true // report the error in extraInputs below, not the submodule
		}
		return slices.ContainsFunc(extra, func(in Input) bool { return in.File == submodule })
	}
	selected, err := x.selectBelow(src.Path, src.Inputs, src.Inputs != nil, accepts)
	if err != nil || len(src.ExtraInputs) == 0 {
		return selected, err
	}
	if extraErr != nil {
		if invalid, ok := errors.AsType[*InputError](extraErr); ok {
			invalid.Extra = true
		}
		return nil, extraErr
	}
	for _, in := range extra {
		in.Path = "/" + in.Path
		in.Extra = true
		selected = append(selected, in)
	}
	slices.SortFunc(selected, func(a, b Input) int { return strings.Compare(a.Path, b.Path) })
	return selected, nil
}

// SelectExtra returns only the extra inputs, with paths from the root of the tree.
func (x *Index) SelectExtra(src *resource.Source) ([]Input, error) {
	return x.selectBelow(".", src.ExtraInputs, true, func(File) bool { return true })
}

// selectBelow returns the files below sourcePath that the patterns in inputs match, or all of them if hasInputs is false.
func (x *Index) selectBelow(sourcePath string, inputs []string, hasInputs bool, accepts submoduleFilter) ([]Input, error) {
	if err := CheckPath(sourcePath); err != nil {
		return nil, err
	}
	s := selection{index: x, accepts: accepts, inputs: map[string]Input{}}
	if !hasInputs {
		if err := s.add(x.root, NoIndex, sourcePath); err != nil {
			return nil, atIndex(err, NoIndex)
		}
		return s.sorted(), nil
	}
	for i, pattern := range inputs {
		if err := CheckPath(pattern); err != nil {
			return nil, atIndex(err, i)
		}
	}
	if len(inputs) == 0 {
		return nil, nil
	}
	root, err := x.lookup(sourcePath)
	if err != nil {
		return nil, inputError(sourcePath, err)
	}
	if root == nil {
		return nil, inputError(sourcePath, ErrMissing)
	}
	for i, pattern := range inputs {
		if err := s.add(root, i, pattern); err != nil {
			return nil, atIndex(err, i)
		}
	}
	return s.sorted(), nil
}

// A selection collects the files that the patterns of one Unit match.
type selection struct {
	index   *Index
	accepts submoduleFilter
	inputs  map[string]Input // by path; the first pattern wins
	at      Input            // the current pattern
}

func (s *selection) add(root *entry, index int, pattern string) error {
	s.at = Input{Index: index, Pattern: pattern}
	matches, err := s.matches(root, pattern)
	if err != nil {
		return inputError(pattern, err)
	}
	for _, m := range matches {
		if err := s.include(m.entry, m.Path); err != nil {
			return inputError(pattern, err)
		}
	}
	return nil
}

func (s *selection) matches(root *entry, pattern string) ([]Match, error) {
	glob := isGlob(pattern)
	if !glob {
		pattern = strings.TrimRight(pattern, "/") // ignored, even after a file name
	}
	matches, err := s.index.glob(root, pattern, s.accepts)
	switch {
	case err != nil:
		return nil, err
	case len(matches) > 0:
		return matches, nil
	case glob:
		return nil, ErrNoMatch
	}
	return nil, ErrMissing
}

// include adds a file, link or submodule, or all of them below a directory.
func (s *selection) include(e *entry, path string) error {
	if e.file.Mode != ModeDir && (!utf8.ValidString(path) || !utf8.ValidString(e.file.Path)) {
		return &InputError{Index: NoIndex, File: e.file.Path, Err: ErrNotUTF8}
	}
	switch e.file.Mode {
	case ModeDir:
		for _, child := range e.children {
			below := child.name
			if path != "." {
				below = path + "/" + child.name
			}
			if err := s.include(child.entry, below); err != nil {
				return err
			}
		}
		return nil
	case ModeSubmodule:
		if !s.accepts(e.file) {
			return &InputError{Index: NoIndex, File: e.file.Path, Err: ErrSubmodule}
		}
	case ModeSymlink:
		if _, err := s.index.follow(e); err != nil {
			return err
		}
	}
	if _, selected := s.inputs[path]; !selected {
		s.inputs[path] = Input{Path: path, File: e.file, Index: s.at.Index, Pattern: s.at.Pattern}
	}
	return nil
}

func (s *selection) sorted() []Input {
	return slices.SortedFunc(maps.Values(s.inputs), func(a, b Input) int { return strings.Compare(a.Path, b.Path) })
}

// inputError attributes an error to a pattern, keeping its file.
func inputError(pattern string, err error) *InputError {
	out := &InputError{Index: NoIndex, Pattern: pattern, Err: err}
	if inner, ok := errors.AsType[*InputError](err); ok {
		out.File = inner.File
		out.Err = inner.Err
	}
	return out
}

// atIndex sets the Index of an *InputError, and returns err.
func atIndex(err error, index int) error {
	if e, ok := errors.AsType[*InputError](err); ok {
		e.Index = index
	}
	return err
}
