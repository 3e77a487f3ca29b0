package driver

import (
	"io/fs"
	"slices"

	"github.com/bmatcuk/doublestar/v4"
)

// FileUsage describes how a tool will use the file system, except for paths that are only known at run time.
// Locations have the form "file:line".
type FileUsage struct {
	Reads []FileRead
	// AbsolutePaths are the locations of expressions whose value depends on where the repository is checked out.
	AbsolutePaths []string
}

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
