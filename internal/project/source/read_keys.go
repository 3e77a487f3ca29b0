package source

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

// A readKey is a parsed key of records.Reads (docs/spec/records.md).
type readKey struct {
	kind readKeyKind
	// name is the file, the directory or the glob.
	name string
	// ending is that of a patternKey.
	ending string
}

type readKeyKind int

const (
	// fileKey is the path of a file or submodule.
	fileKey readKeyKind = iota
	// patternKey is DIR/**/*ENDING, and stands for the content of the matching files.
	patternKey
	// wholeKey is ** or DIR/**, and stands for the content of all files.
	wholeKey
	// globKey is /GLOB, and stands for the names of the matching files.
	globKey
)

const (
	anyFile    = "/**/*"
	everything = "**"
	// globPrefix starts no path of a tree.
	globPrefix = "/"
	globValue  = "names"
)

func parseReadKey(key string) readKey {
	if glob, isGlob := strings.CutPrefix(key, globPrefix); isGlob {
		return readKey{kind: globKey, name: glob}
	}
	if path.Base(key) == everything {
		return readKey{kind: wholeKey, name: path.Dir(key)}
	}
	if dir, ending, isPattern := strings.Cut(key, anyFile); isPattern {
		return readKey{kind: patternKey, name: dir, ending: ending}
	}
	return readKey{kind: fileKey, name: key}
}

func (k readKey) pattern() filePattern { return filePattern{k.name, k.ending} }

// A filePattern stands for the files below a directory whose names have an ending, which may be "".
type filePattern struct{ dir, ending string }

func (p filePattern) key() string { return p.dir + anyFile + p.ending }

// GlobsRead returns the globs of a record, sorted. The names of their matches count, but not their content.
func GlobsRead(record records.Reads) []string { return namesOf(record, globKey) }

// WholeRead returns the directory of which every file counts according to a record, or "".
func WholeRead(record records.Reads) string {
	if dirs := namesOf(record, wholeKey); len(dirs) > 0 {
		return dirs[0]
	}
	return ""
}

func namesOf(record records.Reads, kind readKeyKind) (names []string) {
	for key := range record {
		if k := parseReadKey(key); k.kind == kind {
			names = append(names, k.name)
		}
	}
	slices.Sort(names)
	return names
}
