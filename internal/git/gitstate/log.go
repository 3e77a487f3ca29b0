package gitstate

import (
	"cmp"
	"context"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"
)

// A LogEntry is a commit with the paths in which it differs from its first parent.
type LogEntry struct {
	Revision, Subject string
	// Title is the result of Snapshot.Title.
	Title string
	// Parent is the first parent.
	Parent string
	Paths  []string
	// PickedFrom is the commit that a pick was made from, and "" for any other commit.
	PickedFrom string
	// Fix is the range of a fix pick, and the zero value for any other commit.
	Fix Range
}

// Original returns the commit that the entry repeats if it is either kind of pick, and otherwise its own.
func (e LogEntry) Original() string { return cmp.Or(e.PickedFrom, e.Fix.Head, e.Revision) }

// Log visits a commit and its first-parent ancestors, newest first, until visit returns false. It omits the root commit. Commits are
// fetched in growing steps. Entries are cached, because a run reads the same commits for each Unit.
func (h *History) Log(ctx context.Context, revision string, visit func(LogEntry) (more bool, err error)) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	reader := &logReader{history: h, fetcher: h.newFetcher(from)}
	for id := from; ctx.Err() == nil; {
		entry, err := reader.entry(ctx, id)
		if err != nil {
			return fmt.Errorf("history of %s: %w", revision, err)
		}
		if entry.Parent == "" {
			return nil
		}
		if more, err := visit(entry); err != nil || !more {
			return err
		}
		id = plumbing.NewHash(entry.Parent)
	}
	return ctx.Err()
}

// A logReader reads the entries of one call of Log or BestEffortLog.
type logReader struct {
	history *History
	fetcher *historyFetcher
	// budget is nil if the fetches are not limited.
	budget *fetchBudget
	// parent is the commit that was read last. It keeps the trees in memory that the next entry shares with it.
	parent *Snapshot
}

func (r *logReader) entry(ctx context.Context, id plumbing.Hash) (LogEntry, error) {
	r.history.mu.Lock()
	entry, cached := r.history.log[id]
	r.history.mu.Unlock()
	if cached {
		r.fetcher.distance++
		return entry, nil
	}
	commit, err := r.read(ctx, id)
	if err != nil {
		return LogEntry{}, err
	}
	if len(commit.parents) == 0 {
		return LogEntry{Revision: commit.Revision(), Subject: commit.Subject(), Title: commit.Title()}, nil
	}
	if r.parent, err = r.read(ctx, plumbing.NewHash(commit.parents[0])); err != nil {
		return LogEntry{}, err
	}
	entry = LogEntry{Revision: commit.Revision(), Subject: commit.Subject(), Title: commit.Title(), Parent: r.parent.Revision(),
		PickedFrom: commit.pickedFrom, Fix: commit.fix}
	for _, d := range commit.Since(r.parent) {
		entry.Paths = append(entry.Paths, d.Path)
	}
	r.history.mu.Lock()
	defer r.history.mu.Unlock()
	r.history.log[id] = entry
	return entry, nil
}

func (r *logReader) read(ctx context.Context, id plumbing.Hash) (*Snapshot, error) {
	if r.parent.RevisionOrNone() == id.String() {
		return r.parent, nil
	}
	if err := r.ensure(ctx, id); err != nil {
		return nil, err
	}
	return r.history.objects.snapshot(id)
}

func (r *logReader) ensure(ctx context.Context, id plumbing.Hash) error {
	if r.budget == nil || r.history.objects.hasSnapshot(id) {
		return r.fetcher.ensure(ctx, id)
	}
	return r.budget.fetch(ctx, r.fetcher, id)
}
