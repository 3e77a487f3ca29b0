package checkout

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkReads warns about the files that were read although a change to them would not redeploy the Unit.
func (c *Checkout) checkReads(read []string) {
	src := c.call.Source
	incidental := pathsOf(c.usage.Incidental)
	if src.Inputs != nil && len(src.Inputs) == 0 { // the user has said that no file of the directory counts
		incidental.Add(c.inputs.dir)
	}
	missed := slices.DeleteFunc(slices.Clone(read), func(file string) bool {
		_, byPrepare := slices.BinarySearch(c.prepared, file)
		harmless := incidental.Covers(file) && !byPrepare
		return c.inputs.Covers(file) || isMetadata(file) || harmless
	})
	if missed = c.withoutIdleCopies(missed, read); len(missed) == 0 {
		return
	}
	if scanned(missed, read, c.index) {
		c.call.Warn(report.Explain("this Unit read the whole repository, so its inputs cannot be checked").
			Advising("list the files that it depends on in `source.extraInputs`"))
		return
	}
	verb := "is not an input, so a change to it"
	if len(missed) > 1 {
		verb = "are not inputs, so a change to them"
	}
	inputs := flowList(src.ExtraInputs, c.summarize(missed, read))
	c.call.Warn(report.Explain("this Unit read %s, which %s does not redeploy the Unit", report.Names(missed), verb).
		Advising("set `extraInputs: %s` in `spec.source`", inputs))
}

// metadataNames are files that tools look for in every directory, or load with a package, without using them for the result.
var metadataNames = lazyregexp.New(`^(\.(git|docker|helm|terraform|npm)ignore|\.git(attributes|keep|modules)|\.editorconfig|\.tool-versions|` +
	`\.(terraform|opentofu|terragrunt)-version|\.?mise\.toml|(README|LICENSE|CHANGELOG)(\.md|\.txt)?)$`)

func isMetadata(file string) bool { return metadataNames.MatchString(path.Base(file)) }

// scanned reports whether a tool seems to have read the whole repository, as a linter or a search does. No deployment needs the Project
// file. So it counts as a scan if the tool read that file and every other file below the same directory.
func scanned(missed, read []string, index *source.Index) bool {
	at := slices.IndexFunc(missed, func(file string) bool { return slices.Contains(resource.ProjectFileNames(), path.Base(file)) })
	return at >= 0 && allRead(index, path.Dir(missed[at]), read)
}

// allRead reports whether every file below a directory was read, apart from hidden files and metadata, which tools often skip.
func allRead(index *source.Index, dir string, read []string) bool {
	for file := range index.Below(dir) {
		_, wasRead := slices.BinarySearch(read, file.Path)
		hidden := strings.Contains("/"+strings.TrimPrefix(file.Path, dir+"/"), "/.")
		skippable := hidden || isMetadata(file.Path)
		regular := !file.Symlink() && file.Mode != source.ModeSubmodule
		if !wasRead && regular && !skippable {
			return false
		}
	}
	return true
}

// maxSuggested is the length from which a list of paths is shortened by naming their directories.
const maxSuggested = 8

// summarize returns a short list of paths that covers the files. A directory that was read in full stands for its files,
// which also covers those that are added later.
func (c *Checkout) summarize(files, read []string) []string {
	count := map[string]int{}
	for _, file := range files {
		for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
			count[dir]++
		}
	}
	covering := pathsOf(files)
	for dir, n := range count {
		if n > 1 && allRead(c.index, dir, read) {
			covering.Add(dir)
		}
	}
	// Replace the deepest paths with their directories until the list is short enough.
	for {
		paths := covering.Sorted()
		deepest := 0
		for _, name := range paths {
			deepest = max(deepest, strings.Count(name, "/"))
		}
		if len(paths) <= maxSuggested || deepest == 0 {
			return paths
		}
		for _, name := range paths {
			if strings.Count(name, "/") == deepest {
				covering.Add(path.Dir(name))
			}
		}
	}
}

var (
	globLiteral = strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]")
	// plainScalar matches paths that YAML reads as strings without quotes.
	plainScalar = lazyregexp.New(`^[A-Za-z_][\w./-]*$`)
	yamlKeyword = lazyregexp.New(`^(?i:true|false|yes|no|on|off|null)$`)
)

// flowList returns a YAML list of the existing globs, followed by globs for the paths.
func flowList(globs, paths []string) string {
	items := slices.Clone(globs)
	for _, name := range paths {
		items = append(items, globLiteral.Replace(name))
	}
	for i, item := range items {
		if !plainScalar.MatchString(item) || yamlKeyword.MatchString(item) {
			quoted, _ := json.Marshal(item) //nolint:errchkjson // a string is always valid
			items[i] = string(quoted)
		}
	}
	return "[" + strings.Join(items, ", ") + "]"
}
