package driver

import (
	"io/fs"
	"slices"

	"github.com/bmatcuk/doublestar/v4"
)

// A FileAnalyzer finds out from a Unit's source how its tool will use the file system. The analysis runs nothing and
// misses paths that are only known at run time.
type FileAnalyzer interface {
	AnalyzeFiles(s Subject) FileUsage
}

// FileUsage is the result of a FileAnalyzer. Locations have the form "file:line".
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

// AnalyzeFiles analyzes a Unit of a kind. The result is empty if its driver is not a FileAnalyzer.
func (r Registry) AnalyzeFiles(kind string, s Subject) FileUsage {
	if a, ok := r[kind].(FileAnalyzer); ok {
		return a.AnalyzeFiles(s)
	}
	return FileUsage{}
}

// Matches returns the sorted files of a repository that the expression reads.
func (r FileRead) Matches(repository fs.FS) []string {
	// An invalid pattern matches nothing; the tool reports it.
	files, _ := doublestar.Glob(repository, r.Pattern, doublestar.WithFilesOnly(), doublestar.WithNoFollow())
	slices.Sort(files)
	return files
}
