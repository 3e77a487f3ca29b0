package source

import (
	"iter"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// anyFile separates the directory and the extension in a key of resource.Reads that stands for several files.
const anyFile = "/**/*"

// RecordReads returns the entries for some files that a tool has read. read has all files that it read, sorted.
//
// A tool that has read all files with one extension below a directory has probably listed them, and would read a new one too. The record
// then also has the key DIRECTORY/**/*.EXTENSION, or DIRECTORY/**/* if the tool read everything there and that is more than one file.
func (x *Index) RecordReads(files, read []string) resource.Reads {
	record := resource.Reads{}
	tried := map[string]bool{}
	for _, file := range files {
		if !utf8.ValidString(file) { // JSON cannot hold it
			continue
		}
		record[file] = x.ID(file)
		for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
			for _, extension := range []string{path.Ext(file), ""} {
				key := dir + anyFile + extension
				if !tried[key] && x.wasListed(dir, extension, read) {
					record[key] = x.ID(dir)
				}
				tried[key] = true
			}
		}
	}
	return record
}

// wasListed reports whether a tool seems to have searched a directory for the files with an extension, or for all files if that is "".
func (x *Index) wasListed(dir, extension string, read []string) bool {
	count := x.countIfRead(dir, extension, read)
	return count > 1 || (count == 1 && extension != "")
}

// countIfRead returns the number of ordinaryFiles, or -1 if the sorted list read lacks one of them.
func (x *Index) countIfRead(dir, ending string, read []string) (count int) {
	for file := range x.ordinaryFiles(dir, ending) {
		if _, wasRead := slices.BinarySearch(read, file); !wasRead {
			return -1
		}
		count++
	}
	return count
}

// KeptReads returns the entries of an earlier record that still count after a run that read some files, sorted. A file stays while its
// content is the same. A pattern stays while one of its files stays or was read, because a script may read only the new ones.
func (x *Index) KeptReads(record resource.Reads, read []string) resource.Reads {
	counts := func(file string) bool {
		_, wasRead := slices.BinarySearch(read, file)
		return wasRead || (record[file] != "" && record[file] == x.ID(file))
	}
	kept := resource.Reads{}
	for key, id := range record {
		name, extension, isPattern := strings.Cut(key, anyFile)
		if x.ID(name) == id || (isPattern && slices.ContainsFunc(slices.Collect(x.ordinaryFiles(name, extension)), counts)) {
			kept[key] = x.ID(name)
		}
	}
	return kept
}

// FilesRead returns the paths that a record names, which need not exist, and the files of this tree that its patterns match, sorted.
func (x *Index) FilesRead(record resource.Reads) []string {
	files := map[string]bool{}
	for key := range record {
		dir, extension, isPattern := strings.Cut(key, anyFile)
		if !isPattern {
			files[key] = true
			continue
		}
		for file := range x.ordinaryFiles(dir, extension) {
			files[file] = true
		}
	}
	return slices.Sorted(maps.Keys(files))
}

// AllRead reports whether the sorted list read has every file below a directory, apart from hidden files and metadata.
func (x *Index) AllRead(dir string, read []string) bool { return x.countIfRead(dir, "", read) >= 0 }

// ordinaryFiles yields the regular files below a directory whose names have an ending. It leaves out hidden files and metadata, which
// tools often skip.
func (x *Index) ordinaryFiles(dir, ending string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for file := range x.Below(dir) {
			hidden := strings.Contains("/"+strings.TrimPrefix(file.Path, dir+"/"), "/.")
			regular := !file.Symlink() && file.Mode != ModeSubmodule
			matches := regular && !hidden && strings.HasSuffix(file.Path, ending) && !IsMetadata(file.Path)
			if matches && !yield(file.Path) {
				return
			}
		}
	}
}

var metadataNames = regexp.MustCompile(`^(\.(git|docker|helm|terraform|npm)ignore|\.git(attributes|keep|modules)|\.editorconfig|\.tool-versions|` +
	`\.(terraform|opentofu|terragrunt)-version|\.?mise\.toml|(README|LICENSE|CHANGELOG)(\.md|\.txt)?)$`)

// IsMetadata reports whether a file is one that tools look for in every directory, or load with a package, without using it for the result.
func IsMetadata(file string) bool { return metadataNames.MatchString(path.Base(file)) }
