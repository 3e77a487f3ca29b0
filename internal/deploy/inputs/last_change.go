package inputs

import (
	"context"
	"path"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// These limits keep the cost of a search independent of the age of the repository.
const (
	commitsPerSearch     = 500
	commitsPerComparer   = 2000
	comparisonsPerSearch = 8 // each may index two trees
)

// LastChange names the last first-parent commit that changed the inputs of a Unit, as of its source revision. Picks do not count, so a
// release keeps the name of its code. If it does not find that commit within the limits, the name has only the source revision. The subject is
// not redacted.
func (c *Comparer) LastChange(ctx context.Context, u Unit) report.ReleaseName {
	if commit, found := c.findLastChange(ctx, u); found {
		return report.ReleaseName{Revision: commit.Revision, Subject: commit.Title}
	}
	return report.ReleaseName{Revision: u.Source.Revision}
}

// LastEdit names the last first-parent commit up to revision that changed one of some files. An earlier commit than revision counts only
// if it is known to follow since; otherwise it would name an older release. The subject is not redacted.
func (c *Comparer) LastEdit(ctx context.Context, since, revision string, files []string) (edit report.ReleaseName, found bool) {
	isListed := func(file string) bool { return slices.Contains(files, file) }
	visited := 0
	for commit := range c.store.History.BestEffortLog(ctx, revision) {
		if !found && slices.ContainsFunc(commit.Paths, isListed) {
			edit, found = report.ReleaseName{Revision: commit.Revision, Subject: commit.Title}, true
		}
		if edit.Revision == revision || commit.Parent == since {
			return edit, found
		}
		if visited++; visited == commitsPerSearch {
			break
		}
	}
	return report.ReleaseName{}, false
}

// findLastChange implements LastChange. Comparing two commits is expensive, so it first filters them by their paths. The filter may
// miss a deleted file, so the result must also have the same inputs as the source revision.
func (c *Comparer) findLastChange(ctx context.Context, u Unit) (_ gitstate.LogEntry, found bool) {
	revision := u.Source.Revision
	filter := sync.OnceValue(func() inputFilter { return c.newInputFilter(ctx, u) })
	isInput := func(file string) bool { return c.isPlainInput(u, file) }
	mayBeInput := func(file string) bool { return !c.ignores(file) && filter().matches(file) }
	visited, compared := 0, 0
	for commit := range c.store.History.BestEffortLog(ctx, revision) {
		if commit.PickedFrom != "" && commit.Revision == revision {
			revision = commit.Parent
			continue
		}
		changes := commit.Parent == "" || slices.ContainsFunc(commit.Paths, isInput)
		if !changes && slices.ContainsFunc(commit.Paths, mayBeInput) {
			files, err := c.Changed(ctx, u, commit.Parent, commit.Revision)
			if err != nil {
				break
			}
			changes = len(files) > 0
			compared++
		}
		if changes {
			return commit, c.Same(ctx, u, commit.Revision, revision)
		}
		visited++
		exhausted := !c.searched[commit.Revision] && len(c.searched) == commitsPerComparer
		if exhausted || visited == commitsPerSearch || compared == comparisonsPerSearch {
			break
		}
		c.searched[commit.Revision] = true
	}
	return gitstate.LogEntry{}, false
}

// isPlainInput reports whether the path alone shows that a file is an input of a Unit.
func (c *Comparer) isPlainInput(u Unit, file string) bool {
	if u.Source.Inputs != nil || !u.directory().covers(file) || c.ignores(file) {
		return false
	}
	return c.named == nil || (!c.named()[settingOf(u, file)] && !c.mayBeRemovedSetting(u, file))
}

func (u Unit) directory() selection { return selection{path.Clean(u.Source.Path): true} }

// An inputFilter matches the inputs that a Unit has at its source revision, and the files that its directory no longer has.
type inputFilter struct {
	tree              *source.Index
	inputs, directory selection
}

func (c *Comparer) newInputFilter(ctx context.Context, u Unit) inputFilter {
	tree, err := c.analyzer.Index(ctx, u.Source.Revision)
	if err != nil {
		return inputFilter{} // the final comparison fails too
	}
	f := inputFilter{tree: tree, inputs: selection{}, directory: u.directory()}
	f.inputs.addSource(tree, u.Source)
	for _, part := range c.External(u, tree) {
		f.inputs.addPart(tree, part)
	}
	return f
}

func (f inputFilter) matches(file string) bool {
	if f.inputs.covers(file) {
		return true
	}
	if !f.directory.covers(file) {
		return false
	}
	_, exists := f.tree.Real(file)
	return !exists
}
