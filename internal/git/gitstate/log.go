package gitstate

import (
	"context"
	"fmt"
	"iter"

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
}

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

// StoredLog is like Log, but fetches nothing: it ends before a commit that is not stored together with its parent. It includes the root
// commit, which has neither Parent nor Paths.
func (h *History) StoredLog(ctx context.Context, revision string) iter.Seq[LogEntry] {
	return func(yield func(LogEntry) bool) {
		reader := &logReader{history: h}
		for at := revision; plumbing.IsHash(at) && ctx.Err() == nil; {
			entry, err := reader.entry(ctx, plumbing.NewHash(at))
			if err != nil || !yield(entry) {
				return
			}
			at = entry.Parent
		}
	}
}

// A logReader reads the entries of one call of Log.
type logReader struct {
	history *History
	// fetcher is nil if only stored commits are read.
	fetcher *historyFetcher
	// parent is the commit that was read last. It keeps the trees in memory that the next entry shares with it.
	parent *Snapshot
}

func (r *logReader) entry(ctx context.Context, id plumbing.Hash) (LogEntry, error) {
	r.history.mu.Lock()
	entry, cached := r.history.log[id]
	r.history.mu.Unlock()
	if cached {
		if r.fetcher != nil {
			r.fetcher.distance++
		}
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
	entry = LogEntry{Revision: commit.Revision(), Subject: commit.Subject(), Title: commit.Title(), Parent: r.parent.Revision()}
	for _, d := range commit.Since(r.parent) {
		entry.Paths = append(entry.Paths, d.Path)
	}
	r.history.mu.Lock()
	defer r.history.mu.Unlock()
	r.history.log[id] = entry
	return entry, nil
}

func (r *logReader) read(ctx context.Context, id plumbing.Hash) (*Snapshot, error) {
	if r.parent.revisionOrNone() == id.String() {
		return r.parent, nil
	}
	if r.fetcher != nil {
		if err := r.fetcher.ensure(ctx, id); err != nil {
			return nil, err
		}
	} else if !r.history.objects.hasSnapshot(id) {
		return nil, plumbing.ErrObjectNotFound
	}
	return r.history.objects.snapshot(id)
}
