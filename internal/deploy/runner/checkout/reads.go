package checkout

import (
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An observation has the committed files that a call has read.
type observation struct {
	// available is false if the file system records no access times.
	available bool
	// read are all files, sorted, and unlisted are those among them that are not inputs of the Unit.
	read, unlisted []string
	// scan is set if a tool read the whole repository, so that unlisted says nothing about the Unit.
	scan bool
}

// observe looks at the files of the checkout, once the call's tools have ended.
func (c *Checkout) observe() observation {
	read, available := c.files.Reads()
	incidental := pathsOf(c.usage.Incidental)
	if c.call.Source.SelectsNoFiles() { // the user has said that no file of the directory counts
		incidental.Add(c.inputs.dir)
	}
	unlisted := slices.DeleteFunc(slices.Clone(read), func(file string) bool {
		_, byPrepare := slices.BinarySearch(c.prepared, file)
		harmless := incidental.Covers(file) && !byPrepare
		return c.inputs.Covers(file) || source.IsMetadata(file) || harmless
	})
	unlisted = c.withoutIdleCopies(unlisted, read)
	return observation{available: available, read: read, unlisted: unlisted, scan: scanned(unlisted, read, c.index)}
}

// RecordReads returns the reads for the deployment record after a successful call, or nil if they cannot be observed. Their files become
// inputs, so Close no longer warns about them.
//
// A script may skip a file because its work is done, so an earlier entry stays while its file is unchanged. In a rollback all of them
// stay, because the Unit will return to newer files.
func (c *Checkout) RecordReads(isRollback bool) resource.Reads {
	seen := c.observed()
	if !seen.available {
		return nil
	}
	if c.call.Source.SelectsNoFiles() {
		return resource.Reads{}
	}
	record := c.index.KeptReads(c.followed, seen.read)
	if isRollback {
		maps.Copy(record, c.followed)
	}
	if !seen.scan {
		maps.Copy(record, c.index.RecordReads(seen.unlisted, seen.read))
	}
	c.followed = record
	return record
}

// refuseUnlistedReads implements driver.Checkout.RefuseUnlistedReads. A Unit with source.inputs says itself which files count, so it only
// gets the warning.
func (c *Checkout) refuseUnlistedReads() error {
	seen := c.observed()
	if len(seen.unlisted) == 0 || seen.scan || c.call.Source.Inputs != nil {
		return nil
	}
	c.refused = true
	return report.Explain("the build read %s, which the Unit does not list, so an edit there would build nothing", report.Names(seen.unlisted)).
		Advising(listAdvice, c.extraInputs(seen.unlisted, seen.read)).Err()
}

// checkReads warns about the files that were read although a change to them would not redeploy the Unit.
func (c *Checkout) checkReads(seen observation) {
	if seen.scan {
		c.call.Warn(report.Explain("this Unit read the whole repository, so its inputs cannot be checked").
			Advising("list the files that it depends on in `source.extraInputs`"))
		return
	}
	missed := slices.DeleteFunc(slices.Clone(seen.unlisted), func(file string) bool { return c.followed[file] != "" })
	if len(missed) == 0 || c.refused {
		return
	}
	verb := "is not an input, so a change to it"
	if len(missed) > 1 {
		verb = "are not inputs, so a change to them"
	}
	c.call.Warn(report.Explain("this Unit read %s, which %s does not redeploy the Unit", report.Names(missed), verb).
		Advising(listAdvice, c.extraInputs(missed, seen.read)))
}

const listAdvice = "set `extraInputs: %s` in `spec.source`"

// extraInputs returns the value of source.extraInputs that adds some files.
func (c *Checkout) extraInputs(files, read []string) string {
	return flowList(c.call.Source.ExtraInputs, c.summarize(files, read))
}

// scanned reports whether a tool seems to have read the whole repository, as a linter or a search does. No deployment needs the Project
// file. So it counts as a scan if the tool read that file and every other file below the same directory.
func scanned(missed, read []string, index *source.Index) bool {
	at := slices.IndexFunc(missed, func(file string) bool { return slices.Contains(resource.ProjectFileNames(), path.Base(file)) })
	return at >= 0 && index.AllRead(path.Dir(missed[at]), read)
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
		if n > 1 && c.index.AllRead(dir, read) {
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
	plainScalar = regexp.MustCompile(`^[A-Za-z_][\w./-]*$`)
	yamlKeyword = regexp.MustCompile(`^(?i:true|false|yes|no|on|off|null)$`)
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
