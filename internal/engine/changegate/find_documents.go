package changegate

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxChoices is the number of combinations that are tried if several files have documents of one name.
const maxChoices = 20

// A documentIndex has the files of all Units, Stacks and StackTemplates in a source commit. A candidate does not record the paths that
// its run was given with --file, and a file need not be named like its document. A listed Stack has the path of its directory.
type documentIndex struct {
	files map[observed.RootKey][]string
	// environments is the directory of all environments, and environment is the name of the candidate's.
	environments, environment string
}

// keyCache has the key of each blob that was read. It is zero for other YAML and JSON files.
type keyCache map[string]observed.RootKey

// filesOf returns the files of a commit's documents.
func (c keyCache) filesOf(commit *gitstate.Snapshot) (map[observed.RootKey][]string, error) {
	files := map[observed.RootKey][]string{}
	for _, f := range commit.Files("") {
		if !f.Mode.IsRegular() || !authored.IsDocument(f.Path) {
			continue
		}
		key, known := c[f.Blob]
		if !known {
			data, err := commit.ReadBlob(f.Blob)
			if err != nil {
				return nil, err
			}
			key = keyOf(f.Path, data)
			c[f.Blob] = key
		}
		if key.Name != "" {
			files[key] = append(files[key], f.Path)
		}
	}
	return files, nil
}

// keyOf returns the key of a Unit, Stack or StackTemplate, and the zero key for any other content.
func keyOf(file string, data []byte) observed.RootKey {
	if !bytes.Contains(data, []byte("gitopsctr.io")) {
		return observed.RootKey{}
	}
	n, err := document.DecodeAuthored(file, data)
	if err != nil {
		return observed.RootKey{}
	}
	api, kind, name := n.Get("apiVersion").Str(), n.Get("kind").Str(), n.Path("metadata", "name").Str()
	switch {
	case api == resource.UnitAPI:
		return observed.UnitKey(name)
	case api == resource.CoreAPI && (kind == "Stack" || kind == "StackTemplate"):
		return observed.RootKey{Kind: kind, Name: name}
	}
	return observed.RootKey{}
}

// choices returns sorted lists of files that have one document for each key, if the commit has any. Documents that are applied together
// are usually near each other, so each list has those that are nearest to one file. Paths that mention the environment come first.
func (x documentIndex) choices(keys []observed.RootKey) (lists [][]string) {
	var options [][]string
	for _, key := range keys {
		if files := x.eligible(key); len(files) > 0 {
			options = append(options, files)
		}
	}
	anchors := slices.Concat(options...)
	slices.SortFunc(anchors, func(a, b string) int { return cmp.Or(x.mentions(b)-x.mentions(a), strings.Compare(a, b)) })
	for _, anchor := range anchors {
		var list []string
		for _, files := range options {
			list = append(list, slices.MaxFunc(files, func(a, b string) int {
				return cmp.Or(sharedElements(a, anchor)-sharedElements(b, anchor), x.mentions(a)-x.mentions(b))
			}))
		}
		slices.Sort(list)
		if !slices.ContainsFunc(lists, func(other []string) bool { return slices.Equal(list, other) }) {
			lists = append(lists, list)
		}
		if len(lists) == maxChoices {
			break
		}
	}
	return lists
}

// eligible returns the files that may have supplied a document. If the environment has its own, those of other environments do not
// count: a candidate that was edited to look like another environment must not pass.
func (x documentIndex) eligible(key observed.RootKey) []string {
	own := func(file string) bool { return isBelow(file, path.Join(x.environments, x.environment)) }
	if !slices.ContainsFunc(x.files[key], own) {
		return x.files[key]
	}
	return slices.DeleteFunc(slices.Clone(x.files[key]), func(file string) bool { return isBelow(file, x.environments) && !own(file) })
}

// mentions counts the occurrences of the environment's name in a path.
func (x documentIndex) mentions(file string) int { return strings.Count(file, x.environment) }

// withNeighbours returns all documents in and below the directories of some files, sorted.
func (x documentIndex) withNeighbours(files []string) []string {
	dirs := directoriesOf(files)
	all := slices.Concat(slices.Collect(maps.Values(x.files))...)
	slices.Sort(all)
	return slices.DeleteFunc(all, func(file string) bool { return !isBelow(file, dirs...) })
}

// directoriesOf returns the directories of some files, sorted. A directory stands for itself.
func directoriesOf(paths []string) (dirs []string) {
	for _, at := range paths {
		if authored.IsDocument(at) {
			at = path.Dir(at)
		}
		dirs = append(dirs, at)
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// isBelow reports whether a path is one of the directories, or is below one.
func isBelow(file string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return dir == "." || strings.HasPrefix(file+"/", dir+"/") })
}

// sharedElements counts the leading elements that two paths have in common.
func sharedElements(a, b string) (n int) {
	as, bs := strings.Split(a, "/"), strings.Split(b, "/")
	for n < min(len(as), len(bs)) && as[n] == bs[n] {
		n++
	}
	return n
}
