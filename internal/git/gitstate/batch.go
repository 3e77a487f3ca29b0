package gitstate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// tryBatch makes one attempt and returns the unfinished updates with the reason. The first attempt builds on cached heads,
// which the push verifies, so an uncontended publication takes one session. Outcomes that need no push (no change, or an
// error) are decided only on freshly fetched heads.
func (p *Publisher) tryBatch(ctx context.Context, ref string, updates []*update, attempt int) ([]*update, error) {
	refs := []string{ref}
	for _, u := range updates {
		refs = append(refs, u.others...)
		if u.extra != nil {
			refs = append(append(refs, u.extra.Ref), u.extra.Others...)
		}
	}
	slices.Sort(refs)
	refs = slices.Compact(refs)
	guess, guessed := map[string]*Snapshot(nil), false
	var err error
	if attempt == 1 {
		if guess, guessed = p.remote.cached(ref, refs); guessed {
			if err = p.publishOn(ctx, ref, refs, guess, updates, attempt, true); err == nil ||
				!errors.Is(err, errNeedFetch) && transport.KindOf(err) != transport.Moved {
				return unfinished(updates), err
			}
		}
	}
	heads, fetchErr := p.remote.Fetch(ctx, refs...)
	if fetchErr != nil {
		return updates, fetchErr
	}
	if guessed && transport.KindOf(err) == transport.Moved && heads[ref].revisionOrNone() != guess[ref].revisionOrNone() {
		p.remote.markContended(ref)
		return updates, err
	}
	err = p.publishOn(ctx, ref, refs, heads, updates, attempt, false)
	return unfinished(updates), err
}

func unfinished(updates []*update) []*update {
	return slices.DeleteFunc(slices.Clone(updates), (*update).finished)
}

// errNeedFetch ends an attempt on cached heads that would not result in a push.
var errNeedFetch = errors.New("the heads have to be read")

// publishOn commits the updates on top of heads, pushes them and finishes them. If the heads are cached, the push verifies
// all of them and no update finishes without it.
func (p *Publisher) publishOn(ctx context.Context, ref string, refs []string, heads map[string]*Snapshot, updates []*update,
	attempt int, cached bool) error {
	before := heads[ref]
	if before == nil {
		before = EmptySnapshot()
	}
	r := round{committer: p.committer, heads: heads, head: before, sharing: sharing(before, len(updates)), cached: cached}
	for _, u := range updates {
		if err := r.add(u); err != nil {
			return err
		}
	}
	if err := r.flush(); err != nil {
		return err
	}
	if len(r.open) == 0 {
		return nil
	}
	after := r.head
	if r.head != before {
		locked, extras, err := p.commitExtras(r.open, heads)
		if err != nil {
			return err
		}
		var expect []RefUpdate
		for _, other := range refs {
			at := heads[other].revisionOrNone()
			pinned := other != ref && slices.ContainsFunc(updates,
				func(u *update) bool { return u.pinned && slices.Contains(u.others, other) })
			if other != ref && (cached || pinned) {
				expect = append(expect, RefUpdate{Ref: other, Expected: at})
			}
			if pinned && at != "" {
				locked = append(locked, RefUpdate{Ref: other, New: at, Expected: at})
			}
		}
		revision, err := p.publishExpecting(ctx, ref, r.head.Revision(), before.Revision(), locked, expect)
		if err != nil {
			if len(extras) > 0 && !cached && transport.KindOf(err) == transport.Moved {
				p.withoutExtras.Store(true) // other runs are pushing, and a push of two branches loses more races
			}
			return err
		}
		for _, extra := range extras {
			extra.published = true
		}
		if revision != r.head.Revision() { // another run published the same tree
			for _, u := range r.open {
				if n := len(u.result.Commits); n > 0 && u.result.Commits[n-1] == r.head.Revision() {
					u.result.Commits[n-1] = revision
				}
			}
			if heads, err = p.remote.Fetch(ctx, ref); err != nil {
				return err
			}
			if h := heads[ref]; h != nil {
				after = h
			}
		}
	}
	for _, u := range r.open {
		u.result.Before, u.result.After = before, after
		if len(u.result.Commits) > 0 {
			u.result.Attempts = attempt
		}
		u.finish(nil)
	}
	return nil
}

// revisionOrNone returns "" for a missing head.
func (s *Snapshot) revisionOrNone() string {
	if s == nil {
		return ""
	}
	return s.revision
}

// separateFiles limits files times changes in a round that gives each change its own commit. Every commit rewrites a whole
// directory, so one commit for each of 10,000 Receipts would write 100 million entries.
const separateFiles = 4096

// sharing reports whether the changes of a round share commits where they may.
func sharing(head *Snapshot, changes int) bool {
	return changes > 1 && head.root.count() >= separateFiles/changes
}

// A round builds the chain of commits for one push attempt.
type round struct {
	committer *Committer
	heads     map[string]*Snapshot
	head      *Snapshot // with the commits so far
	sharing   bool
	cached    bool
	open      []*update // updates that the push will finish

	shared  []Change  // changes of the pending shared commit
	sharers []*update // their updates
	paths   map[string]bool
	parents map[string]bool
}

// add commits one update's changes, or notes them for the shared commit. An update that fails is finished with its error.
func (r *round) add(u *update) error {
	u.result = UpdateResult{}
	changes, err := r.build(u)
	if err == nil && len(changes) == 1 && r.sharing && changes[0].Together != "" {
		if len(r.shared) > 0 && (r.shared[0].Together != changes[0].Together || r.touches(changes[0])) {
			if err := r.flush(); err != nil {
				return err
			}
			changes, err = r.build(u) // on the new head
		}
		if err == nil && len(changes) == 1 {
			r.share(u, changes[0])
			return nil
		}
	}
	if err == nil && len(changes) > 0 && len(r.shared) > 0 {
		if err := r.flush(); err != nil {
			return err
		}
		changes, err = r.build(u)
	}
	for _, c := range changes {
		if err != nil {
			break
		}
		err = r.commit(c, u)
	}
	switch {
	case r.cached && (err != nil || len(u.result.Commits) == 0):
		return errNeedFetch
	case err != nil:
		u.finish(err)
	default:
		r.open = append(r.open, u)
	}
	return nil
}

func (r *round) build(u *update) ([]Change, error) {
	if err := u.ctx.Err(); err != nil {
		return nil, err
	}
	return u.build(r.head, r.heads)
}

// commit commits a change unless it is empty.
func (r *round) commit(c Change, of ...*update) error {
	if r.head.revision == "" && len(c.Edits) == 0 {
		return nil
	}
	t, err := r.committer.BuildTree(r.head, c.Edits)
	if err != nil {
		return err
	}
	if t.ID() == r.head.TreeID() {
		return nil
	}
	var parents []string
	if r.head.revision != "" {
		parents = []string{r.head.revision}
	}
	head, err := r.committer.Commit(of[0].ctx, t, parents, c.Message)
	if err != nil {
		return err
	}
	r.head = head
	for _, u := range of {
		u.result.Commits = append(u.result.Commits, head.revision)
	}
	return nil
}

// share notes a change for the shared commit.
func (r *round) share(u *update, c Change) {
	if len(r.shared) == 0 {
		r.paths, r.parents = map[string]bool{}, map[string]bool{}
	}
	r.shared, r.sharers = append(r.shared, c), append(r.sharers, u)
	for _, e := range c.Edits {
		r.paths[e.Path] = true
		for dir := parent(e.Path); dir != ""; dir = parent(dir) {
			r.parents[dir] = true
		}
	}
}

// touches reports whether a change overlaps the pending shared commit.
func (r *round) touches(c Change) bool {
	for _, e := range c.Edits {
		if r.parents[e.Path] {
			return true
		}
		for path := e.Path; path != ""; path = parent(path) {
			if r.paths[path] {
				return true
			}
		}
	}
	return false
}

// parent is the directory of a path, "" at the root.
func parent(path string) string { return path[:max(0, strings.LastIndexByte(path, '/'))] }

// flush creates the shared commit. If that fails, the changes are committed separately, so that one invalid change does
// not fail the others.
func (r *round) flush() error {
	changes, sharers := r.shared, r.sharers
	r.shared, r.sharers = nil, nil
	if len(changes) == 0 {
		return nil
	}
	together := changes[0]
	if len(changes) > 1 {
		messages := make([]string, len(changes))
		together.Edits = nil
		for i, c := range changes {
			messages[i] = c.Message
			together.Edits = append(together.Edits, c.Edits...)
		}
		together.Message = fmt.Sprintf(together.Together, len(changes)) + "\n\n" + strings.Join(messages, "\n")
	}
	if err := r.commit(together, sharers...); err != nil {
		if r.cached {
			return errNeedFetch
		}
		if len(changes) == 1 {
			sharers[0].finish(err)
			return nil
		}
		was := r.sharing
		r.sharing = false
		defer func() { r.sharing = was }()
		for _, u := range sharers {
			if err := r.add(u); err != nil {
				return err
			}
		}
		return nil
	}
	r.open = append(r.open, sharers...)
	return nil
}
