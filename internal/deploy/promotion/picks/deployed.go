package picks

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Deployed is the commit that a Unit runs, with the picks in its history.
type Deployed struct {
	commit *gitstate.Snapshot
	// fork is its newest ancestor in the branch's history, or "".
	fork string
	// picks has the pick of each edit, by the commit and the file of that edit.
	picks map[editKey]*gitstate.Snapshot
	// fixed has the edits that fix picks have repeated.
	fixed map[editKey]bool
}

type editKey struct{ commit, file string }

func (e Edit) key() editKey { return editKey{e.after.Revision(), e.File} }

// longestHotfix is the number of other commits after which the search for earlier picks ends. It cannot end at the fork point, because the
// merge of a hotfix brings the picks below it into the source branch.
const longestHotfix = 20

// ReadDeployed reads a commit and its picks. fork is the newest commit in both its history and the branch's.
func ReadDeployed(ctx context.Context, store *gitstate.Store, revision, fork string) (d Deployed, err error) {
	d.fork, d.picks, d.fixed = fork, map[editKey]*gitstate.Snapshot{}, map[editKey]bool{}
	others := 0
	err = store.History.Log(ctx, revision, func(c gitstate.LogEntry) (bool, error) {
		if !c.Fix.IsZero() {
			return true, d.addFixed(ctx, store, c)
		}
		if c.PickedFrom == "" {
			others++
			return others < longestHotfix, nil
		}
		others = 0
		pick, err := store.SourceSnapshot(ctx, c.Revision)
		for _, file := range c.Paths {
			d.picks[editKey{c.PickedFrom, file}] = pick
		}
		return true, err
	})
	if err != nil {
		return d, err
	}
	d.commit, err = store.SourceSnapshot(ctx, revision)
	return d, err
}

// addFixed adds the edits of a fix pick. The commits of a range that was never merged may be lost.
func (d Deployed) addFixed(ctx context.Context, store *gitstate.Store, pick gitstate.LogEntry) error {
	commits, err := changesSince(ctx, store, pick.Fix.Head, pick.Fix.Since, slices.Sorted(slices.Values(pick.Paths)))
	for _, commit := range commits {
		for _, file := range changedIn([]gitstate.LogEntry{commit}, pick.Paths) {
			d.fixed[editKey{commit.Revision, file}] = true
		}
	}
	return gitstate.UnlessLost(ctx, err)
}

// HasPicked reports whether a pick has changed a file.
func (d Deployed) HasPicked(file string) bool {
	for key := range d.picks {
		if key.file == file {
			return true
		}
	}
	return false
}

// Pending returns those of some edits that the Unit has yet to get. These follow the last edit of their file that it runs; an earlier one
// that it lacks was left out on purpose. Edits that cancel each other are not pending.
func (d Deployed) Pending(edits []Edit) (pending []Edit) {
	for _, e := range edits {
		ofFile := func(other Edit) bool { return other.File == e.File }
		if d.picks[e.key()] != nil || d.commit.SameFile(e.after, e.File) {
			pending = slices.DeleteFunc(pending, ofFile)
			continue
		}
		if d.fixed[e.key()] { // a hotfix leaves out no earlier edit on purpose
			continue
		}
		undone := slices.IndexFunc(pending, func(other Edit) bool { return ofFile(other) && other.before.SameFile(e.after, e.File) })
		if undone < 0 {
			pending = append(pending, e)
			continue
		}
		pending = append(pending[:undone], slices.DeleteFunc(pending[undone:], ofFile)...)
	}
	return pending
}

// Release makes the picks for a release, which brings no new setting. Of some edits, it takes those that a Unit runs already, from a pick or
// a hotfix, unless the branch has since restored the file of Code. It also takes those of the needed files, which Code lacks. d is the zero
// value if all edits are of such files.
func (b Branch) Release(ctx context.Context, edits []Edit, d Deployed, needed []string) (Result, error) {
	code, err := b.Store.SourceSnapshot(ctx, b.Code)
	if err != nil {
		return Result{}, err
	}
	fork, err := b.Store.SourceSnapshot(ctx, cmp.Or(d.fork, b.Code))
	if err != nil {
		return Result{}, err
	}
	// A release that goes back must not get whole files, because they also have the settings of the newer code.
	goesForward, err := b.Store.History.IsAncestor(ctx, fork.Revision(), b.Code)
	if err != nil {
		return Result{}, err
	}
	var taken []Edit
	for _, e := range edits {
		switch {
		case slices.Contains(needed, e.File):
			if e.before.BlobID(e.File) == "" { // the Unit cannot run without the file
				e.BelongsTo, e.whole = nil, true
			}
			taken = append(taken, e)
		case d.runsWhole(e):
			e.BelongsTo, e.whole = nil, goesForward || code.BlobID(e.File) == ""
			taken = append(taken, e)
		case d.picks[e.key()] != nil || d.fixed[e.key()] || d.hasGained(e, fork):
			e.BelongsTo = nil
			taken = append(taken, e)
		case !e.Waits() && code.SameFile(e.after, e.File):
			taken = slices.DeleteFunc(taken, func(other Edit) bool { return other.File == e.File })
		}
	}
	return b.Apply(ctx, taken)
}

// runsWhole reports whether the Unit or one of its picks has the file exactly as an edit left it.
func (d Deployed) runsWhole(e Edit) bool {
	pick := d.picks[e.key()]
	return d.commit.SameFile(e.after, e.File) || (pick != nil && pick.SameFile(e.after, e.File))
}

// hasGained reports whether the Unit has gained all new lines of an edit since its fork point, as it has if the edit is its merged hotfix.
func (d Deployed) hasGained(e Edit, fork *gitstate.Snapshot) bool {
	lines := func(commit *gitstate.Snapshot) []string { return newText(read(commit, e.File)).keys }
	added, gained := removed(lines(e.after), lines(e.before)), removed(lines(d.commit), lines(fork))
	return len(added) > 0 && len(removed(added, gained)) == 0
}
