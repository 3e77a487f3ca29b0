package deployedcommits

import (
	"context"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// windowSize limits the commits of the source branch that are read, and those of a hotfix.
const windowSize = 100

// A window has the recent first-parent commits of the source branch, and compares other commits with their edits of files.
type window struct {
	store *gitstate.Store
	// home is the directory of the Project.
	home, head string
	// log is oldest first, and positions has the index of each of its commits. complete is set if only the root commit precedes them.
	log       []gitstate.LogEntry
	positions map[string]int
	complete  bool

	snapshots map[string]*gitstate.Snapshot
	lineages  map[string]lineage
	// weights has the results of weigh, by blob ID.
	weights map[string]uint64
	seed    maphash.Seed
}

// readWindow reads the commits of head as far as they can be had.
func readWindow(ctx context.Context, r *environment.Repository, head string) *window {
	w := &window{store: r.Store, home: r.Work.Home(), head: head, positions: map[string]int{}, snapshots: map[string]*gitstate.Snapshot{},
		lineages: map[string]lineage{}, weights: map[string]uint64{}, seed: maphash.MakeSeed()}
	add := func(c gitstate.LogEntry) (more bool, _ error) {
		if c.Parent != "" {
			w.log = append(w.log, c)
		}
		w.complete = c.Parent == ""
		return len(w.log) < windowSize, nil
	}
	if r.Offline {
		for c := range r.Store.History.BestEffortLog(ctx, head) {
			if more, _ := add(c); !more {
				break
			}
		}
	} else {
		w.complete = r.Store.History.Log(ctx, head, add) == nil && len(w.log) < windowSize
	}
	slices.Reverse(w.log)
	for at, c := range w.log {
		w.positions[c.Revision] = at
	}
	return w
}

func (w *window) snapshot(ctx context.Context, revision string) (_ *gitstate.Snapshot, err error) {
	if w.snapshots[revision] == nil {
		w.snapshots[revision], err = w.store.SourceSnapshot(ctx, revision)
	}
	return w.snapshots[revision], err
}

// around returns the commit at a position and its parent.
func (w *window) around(ctx context.Context, at int) (before, after *gitstate.Snapshot, err error) {
	if before, err = w.snapshot(ctx, w.log[at].Parent); err != nil {
		return nil, nil, err
	}
	after, err = w.snapshot(ctx, w.log[at].Revision)
	return before, after, err
}

func (w *window) oldestTime() time.Time {
	if len(w.log) > 0 {
		if oldest, stored := w.store.Stored(w.log[0].Revision); stored {
			return oldest.Time()
		}
	}
	return time.Time{}
}

// editsOf returns the edits of a file by the commits at some positions.
func (w *window) editsOf(ctx context.Context, file string, positions []int) (edits []edit, _ error) {
	for _, at := range positions {
		before, after, err := w.around(ctx, at)
		if err != nil {
			return nil, err
		}
		e := edit{at: at, before: value{id: fileID(before, file)}, after: value{id: fileID(after, file)}}
		if len(positions) > 1 { // a single edit has no opposite
			e.lines = w.weigh(after, file) - w.weigh(before, file)
		}
		edits = append(edits, e)
	}
	return edits, nil
}

// fileID identifies the content and the mode of a file, or returns "" for a missing one.
func fileID(commit *gitstate.Snapshot, file string) string {
	info, err := commit.Lstat(file)
	if err != nil || info.IsDir() {
		return commit.BlobID(file)
	}
	return commit.BlobID(file) + info.Mode().String()
}

// weigh returns the sum of the hashes of a file's lines. Two edits thus have opposite differences if one removes the lines that the other
// adds, which finds the reverts among many edits without comparing each pair.
func (w *window) weigh(commit *gitstate.Snapshot, file string) uint64 {
	blob := commit.BlobID(file)
	sum, known := w.weights[blob]
	if known {
		return sum
	}
	data, _ := commit.ReadFile(file) // a missing file has no lines
	for line := range strings.Lines(string(data)) {
		sum += maphash.String(w.seed, line)
	}
	w.weights[blob] = sum
	return sum
}

// A lineage relates a commit to the window.
type lineage struct {
	// base is the position of its newest first-parent ancestor there, or -1.
	base int
	// side are its commits since it left the source branch, such as picks and hotfixes, newest first.
	side []gitstate.LogEntry
}

func (w *window) lineageOf(ctx context.Context, revision string) (lineage, error) {
	if l, known := w.lineages[revision]; known || len(w.log) == 0 {
		return l, nil
	}
	l := lineage{base: -1}
	err := w.store.History.Log(ctx, revision, func(c gitstate.LogEntry) (bool, error) {
		if at, found := w.positions[c.Revision]; found {
			l.base = at
			return false, nil
		}
		if isOlder, err := w.store.History.IsAncestor(ctx, c.Revision, w.log[0].Parent); isOlder || err != nil {
			return false, err
		}
		l.side = append(l.side, c)
		return len(l.side) < windowSize, nil
	})
	if err == nil {
		w.lineages[revision] = l
	}
	return l, err
}

// hasEdits reports which of the edits of a file a commit has. A later content of the file includes the edits before it.
func (w *window) hasEdits(ctx context.Context, revision, file string, edits []edit) ([]bool, error) {
	commit, err := w.snapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	id := fileID(commit, file)
	has := upToLast(edits, func(e edit) bool { return e.after.id == id })
	if has[0] || id == edits[0].before.id {
		return has, nil
	}
	l, err := w.lineageOf(ctx, revision)
	if err != nil {
		return nil, err
	}
	has = upToLast(edits, func(e edit) bool { return e.at <= l.base })
	for _, c := range l.side {
		if !slices.Contains(c.Paths, file) {
			continue
		}
		if first, last, isPick := w.pickedBy(c); isPick {
			for i, e := range edits {
				has[i] = has[i] || (first <= e.at && e.at <= last)
			}
			continue
		}
		// A hotfix may need several commits for one edit.
		for _, from := range slices.Compact([]string{c.Parent, l.side[len(l.side)-1].Parent}) {
			repeated, err := w.repeatedBy(ctx, history.CommitRange{From: from, To: c.Revision}, file, edits, l.base)
			if err != nil {
				return nil, err
			}
			for i := range edits {
				has[i] = has[i] || repeated[i]
			}
		}
	}
	return has, nil
}

// pickedBy returns the positions of the commits that a pick or a fix pick repeats, if they are in the window. That is more exact than a
// comparison of lines, which another commit may have added elsewhere in the file.
func (w *window) pickedBy(c gitstate.LogEntry) (first, last int, found bool) {
	last, found = w.positions[c.Original()]
	if c.Fix.IsZero() {
		return last, last, found
	}
	first = slices.IndexFunc(w.log, func(other gitstate.LogEntry) bool { return other.Parent == c.Fix.Since })
	return first, last, found && first >= 0
}

// repeatedBy reports which of the edits of a file after the position base a change makes too, alone or together with their neighbours.
func (w *window) repeatedBy(ctx context.Context, change history.CommitRange, file string, edits []edit, base int) ([]bool, error) {
	const longestRun = 10
	repeated := make([]bool, len(edits))
	for first, e := range edits {
		for last := first; e.at > base && last < min(len(edits), first+longestRun); last++ {
			original := history.CommitRange{From: w.log[e.at].Parent, To: w.log[edits[last].at].Revision}
			repeats, err := sourceenv.Reader{Store: w.store}.Repeats(ctx, file, change, original)
			if err != nil {
				return nil, err
			}
			for i := first; repeats && i <= last; i++ {
				repeated[i] = true
			}
		}
	}
	return repeated, nil
}
