package driver

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// FileUsage describes how a tool will use the file system, except for paths that are only known at run time.
// Locations have the form "file:line".
type FileUsage struct {
	Reads []FileRead
	// Globs are further patterns, from the repository root, for which a new or removed match changes the result. Unlike Reads, they are only
	// followed, and never compared with the working tree.
	Globs []string
	// Incidental lists files and directories, from the repository root, that the tool reads although only the Unit's inputs among
	// them affect the result, such as a build context. They are always checked out, and reading them is no reason for a warning.
	Incidental []string
	// Needs judges content of the user's working tree, in the directories of the Unit's inputs, that the checkout lacks. If it is
	// nil, everything but caches and hidden files is Optional.
	Needs func(LocalFile) Need
}

// GlobLiteral returns the pattern that matches only one name.
func GlobLiteral(name string) string { return globEscapes.Replace(name) }

var globEscapes = strings.NewReplacer(`*`, `\*`, `?`, `\?`, `[`, `\[`, `]`, `\]`, `{`, `\{`, `}`, `\}`)

// Enumerated returns the Globs, and the patterns of the Reads that list a directory.
func (u FileUsage) Enumerated() []string {
	globs := slices.Clone(u.Globs)
	for _, read := range u.Reads {
		if read.Listing {
			globs = append(globs, read.Pattern)
		}
	}
	return globs
}

// A LocalFile is a file or directory that the user's working tree has, but a checkout does not.
type LocalFile struct {
	// Path is relative to the repository root.
	Path string
	Dir  bool
	// Converted reports that the checkout has the file, but without the change that a Git filter made. Otherwise it is untracked.
	Converted bool
	Read      func() ([]byte, error)
	// Ignored reports whether Git ignores it, which means that it is not a draft of a later commit.
	Ignored func() bool
}

// A Need says how a LocalFile matters to a tool.
type Need int

// The values of Need.
const (
	// Unneeded content would not be used.
	Unneeded Need = iota
	// Optional content may be used. The Unit runs with a warning.
	Optional
	// Required content would change the result. The Unit does not run.
	Required
)

// A FileRead is an expression that reads files.
type FileRead struct {
	// Pattern is a doublestar glob, relative to the repository root.
	Pattern  string
	Location string
	// Listing reports that the expression lists a directory, so that missing files silently give an empty result.
	Listing bool
}

// Matches returns the sorted files of a repository that the expression reads.
func (r FileRead) Matches(repository fs.FS) []string {
	// An invalid pattern matches nothing; the tool reports it.
	files, _ := doublestar.Glob(repository, r.Pattern, doublestar.WithFilesOnly(), doublestar.WithNoFollow())
	slices.Sort(files)
	return files
}
