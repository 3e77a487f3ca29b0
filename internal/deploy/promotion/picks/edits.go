// Package picks gives a Unit the edits of its own files, such as prod.tfvars, without the unreleased code that precedes them.
//
// All files of a Unit come from one commit. So the package repeats those edits on the commit of the Unit's code, as cherry-picks do. Each
// resulting commit is a pick; see [gitstate.Committer.Pick]. Picks stay in the private store until a publication needs them.
//
// [Branch.Edits] lists the edits, [Deployed] says which of them a Unit runs, and [Branch.Apply] makes the picks. The caller says which files are
// the Unit's own. A [Fix] repeats the range of a hotfix in the same way.
package picks

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Branch is the first-parent history of a commit since the code that a Unit gets.
type Branch struct {
	Store   *gitstate.Store
	Drivers driver.Registry
	// Code is the commit of that code, and Fork the newest commit that is also in the history of Head, or "".
	Code, Fork, Head string
	// Unreleased are the Unit's shared files that differ between Code and Head, sorted.
	Unreleased []string
}

// An Edit is the change of one file in one commit.
type Edit struct {
	File string
	// BelongsTo lists the unreleased files that the edit may depend on. It waits for their release if there are any.
	BelongsTo     []string
	before, after *gitstate.Snapshot
	// whole is set if a pick takes the file as the commit has it, with all earlier edits.
	whole bool
}

// Commit names the commit of the edit.
func (e Edit) Commit() report.ReleaseName {
	return report.ReleaseName{Revision: e.after.Revision(), Subject: e.after.Title()}
}

// Waits reports whether the edit belongs to unreleased code.
func (e Edit) Waits() bool { return len(e.BelongsTo) > 0 }

// OnlyAdds reports whether the edit keeps every setting of its file, as one that adds the variable of a new feature does.
func (e Edit) OnlyAdds() bool {
	return e.after.BlobID(e.File) != "" && onlyAdds(read(e.before, e.File), read(e.after, e.File))
}

// sensitiveNames returns the names that tie the edit to unreleased code which mentions them. An environment may have a root module of its
// own. Unlike a var file, that fails if it uses a part of a shared module which is not released.
func (e Edit) sensitiveNames(drivers driver.Registry) []string {
	before, after := read(e.before, e.File), read(e.after, e.File)
	_, used := newParts(drivers, e.File, before, after)
	return append(removedNames(before, after), used...)
}

// newParts returns the variables and outputs that a file has gained, and those of other modules that it uses more often than before.
func newParts(drivers driver.Registry, file, before, after string) (declared, used []string) {
	for _, d := range drivers {
		if reader, reads := d.(driver.ModuleReader); reads {
			declaredBefore, usedBefore := reader.ModuleParts(file, []byte(before))
			declaredAfter, usedAfter := reader.ModuleParts(file, []byte(after))
			declared = append(declared, removed(declaredAfter, declaredBefore)...)
			used = append(used, removed(usedAfter, usedBefore)...)
		}
	}
	return declared, used
}

// Edits returns the edits of some sorted files, oldest first.
func (b Branch) Edits(ctx context.Context, files []string) ([]Edit, error) {
	code := b.unreleasedCode()
	merges, err := b.merges(ctx, lists.Union(files, code))
	if err != nil {
		return nil, err
	}
	mentions := sync.OnceValues(func() (map[string][]string, error) { return b.mentions(ctx, code) })
	var edits []Edit
	for _, merge := range merges {
		together := changedIn(merge, code)
		for _, commit := range merge {
			for _, file := range changedIn([]gitstate.LogEntry{commit}, files) {
				e, err := b.edit(ctx, commit, file)
				if err != nil {
					return nil, err
				}
				if e.BelongsTo = together; !e.Waits() {
					if e.BelongsTo, err = mentioning(e.sensitiveNames(b.Drivers), mentions); err != nil {
						return nil, err
					}
				}
				edits = append(edits, e)
			}
		}
	}
	return edits, nil
}

// SplitsMerge reports whether a commit is an early part of a rebased pull request whose later commits have unreleased code.
func (b Branch) SplitsMerge(ctx context.Context, commit string) (bool, error) {
	if !b.Store.History.RebasedTogether(commit, commit) { // this saves the search
		return false, nil
	}
	later, err := changesSince(ctx, b.Store, b.Head, commit, b.unreleasedCode())
	return len(later) > 0 && b.Store.History.RebasedTogether(commit, later[0].Revision), err
}

func (b Branch) unreleasedCode() []string {
	return slices.DeleteFunc(slices.Clone(b.Unreleased), isDocumentation)
}

func (b Branch) edit(ctx context.Context, commit gitstate.LogEntry, file string) (e Edit, err error) {
	e.File = file
	if e.before, err = b.Store.SourceSnapshot(ctx, commit.Parent); err != nil {
		return e, err
	}
	e.after, err = b.Store.SourceSnapshot(ctx, commit.Revision)
	return e, err
}

// merges returns the commits that change some sorted files, oldest first, in one group for each merge.
func (b Branch) merges(ctx context.Context, files []string) (merges [][]gitstate.LogEntry, _ error) {
	commits, err := changesSince(ctx, b.Store, b.Head, b.Fork, files)
	for i, commit := range commits {
		if i == 0 || !b.Store.History.RebasedTogether(commits[i-1].Revision, commit.Revision) {
			merges = append(merges, nil)
		}
		merges[len(merges)-1] = append(merges[len(merges)-1], commit)
	}
	return merges, err
}

// changesSince returns the first-parent commits of head that change some sorted files and that the history of fork lacks, oldest first.
func changesSince(ctx context.Context, store *gitstate.Store, head, fork string, files []string) (commits []gitstate.LogEntry, _ error) {
	err := store.AllChanges(ctx, head, files, strings.Fields(fork), func(commit gitstate.LogEntry) (bool, error) {
		commits = append(commits, commit)
		return true, nil
	})
	slices.Reverse(commits)
	return commits, err
}

// changedIn returns those of some files that any of the commits changes.
func changedIn(commits []gitstate.LogEntry, files []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return !slices.ContainsFunc(commits, func(commit gitstate.LogEntry) bool { return slices.Contains(commit.Paths, file) })
	})
}

// mentions returns, by word, those of some files that have the word in a line which differs between Code and Head. New variables
// and outputs are words too.
func (b Branch) mentions(ctx context.Context, files []string) (map[string][]string, error) {
	code, err := b.Store.SourceSnapshot(ctx, b.Code)
	if err != nil {
		return nil, err
	}
	head, err := b.Store.SourceSnapshot(ctx, b.Head)
	if err != nil {
		return nil, err
	}
	byWord := map[string][]string{}
	for _, file := range files {
		before, after := read(code, file), read(head, file)
		declared, _ := newParts(b.Drivers, file, before, after)
		for _, word := range append(changedWords(before, after), declared...) {
			byWord[word] = append(byWord[word], file)
		}
	}
	return byWord, nil
}

// mentioning returns the files that mention any of some names, sorted.
func mentioning(names []string, mentions func() (map[string][]string, error)) (files []string, _ error) {
	for _, name := range names {
		byWord, err := mentions()
		if err != nil {
			return nil, err
		}
		files = lists.Union(files, byWord[name])
	}
	return files, nil
}

var documentation = regexp.MustCompile(`^(README|CHANGELOG|LICENSE|NOTES)(\.txt)?$|\.(md|markdown|rst|adoc)(\.gotmpl)?$`)

func isDocumentation(file string) bool { return documentation.MatchString(path.Base(file)) }

// read returns the content of a file, or the target of a link. It is empty if the commit has neither.
func read(commit *gitstate.Snapshot, file string) string {
	data, _ := commit.ReadBlob(commit.BlobID(file)) // a snapshot has all its files
	return string(data)
}
