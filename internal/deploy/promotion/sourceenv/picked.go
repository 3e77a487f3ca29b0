package sourceenv

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A pick is a copy of a merged edit; see package picks. So comparisons of commits treat it as that edit, and not as a hotfix.

// knownCommits are some commits, divided into their picks and the commits below those.
type knownCommits struct {
	code []string
	// picked has the files of the picks, by the commit that each was made from.
	picked map[string][]string
}

func (r Reader) readKnown(ctx context.Context, commits []string) (knownCommits, error) {
	known := knownCommits{picked: map[string][]string{}}
	for _, commit := range commits {
		if r.Store.History.IsPick(commit) {
			err := r.Store.History.Log(ctx, commit, func(c gitstate.LogEntry) (bool, error) {
				known.picked[c.PickedFrom] = lists.Union(known.picked[c.PickedFrom], c.Paths)
				commit = c.Parent
				return r.Store.History.IsPick(commit), nil
			})
			if err != nil {
				return known, err
			}
		}
		known.code = append(known.code, commit)
	}
	return known, nil
}

// hasEdit reports whether the known commits have a commit's edit of some files, although their code lacks that commit.
func (r Reader) hasEdit(ctx context.Context, known knownCommits, c gitstate.LogEntry, files []string) (bool, error) {
	picked := known.picked[cmp.Or(c.PickedFrom, c.Revision)]
	isLacking := func(file string) bool { return slices.Contains(files, file) && !slices.Contains(picked, file) }
	if len(picked) > 0 && !slices.ContainsFunc(c.Paths, isLacking) {
		return true, nil
	}
	return r.isPickedFrom(ctx, c, known.code...)
}

// isPickedFrom reports whether a commit is the pick of an edit in the history of one of the heads.
func (r Reader) isPickedFrom(ctx context.Context, c gitstate.LogEntry, heads ...string) (bool, error) {
	if c.PickedFrom == "" {
		return false, nil
	}
	for _, head := range heads {
		if merged, err := r.Store.History.IsAncestor(ctx, c.PickedFrom, head); merged || err != nil {
			return merged, err
		}
	}
	return false, nil
}

// withoutPicked returns some sorted files without those that a branch has changed since base only in picks from the history of head.
func (r Reader) withoutPicked(ctx context.Context, files []string, base, branch, head string) ([]string, error) {
	picked, others := map[string]bool{}, map[string]bool{}
	err := r.Store.Changes(ctx, branch, files, []string{base}, func(c gitstate.LogEntry) (bool, error) {
		merged, err := r.isPickedFrom(ctx, c, head)
		for _, file := range c.Paths {
			picked[file], others[file] = picked[file] || merged, others[file] || !merged
		}
		return true, err
	})
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool { return picked[file] && !others[file] }), err
}

// commitsWithoutPicked lists the commits since base in which a branch changes some sorted files, except picks from the history of head.
func (r Reader) commitsWithoutPicked(ctx context.Context, files []string, base, branch, head string) (string, error) {
	var found commitList
	err := r.Store.Changes(ctx, branch, files, []string{base}, func(c gitstate.LogEntry) (bool, error) {
		merged, err := r.isPickedFrom(ctx, c, head)
		if !merged {
			found.add(c)
		}
		return !found.full(), err
	})
	return found.text(), err
}
