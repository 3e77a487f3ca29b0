package push

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A round builds the chain of commits on one branch for one push attempt. The updates of a batch are added in order, and each normally
// gets its own commits on top of those before it. On a large branch, several updates share one commit instead; see separateFiles.
type round struct {
	committer *gitstate.Committer
	heads     map[string]*gitstate.Snapshot // the heads of all branches that the updates read
	cached    bool                          // heads were taken from the cache, and may be outdated
	base      *gitstate.Snapshot            // the branch before the round
	head      *gitstate.Snapshot            // the branch with the commits so far
	open      []*update                     // the updates that were added without error, and wait for the push

	sharing bool         // changes that allow it are combined into one commit
	shared  sharedCommit // the changes that wait for that commit
}

// separateFiles decides when the changes of a round share commits: when the number of files in the branch times the number of
// changes reaches it. Every commit rewrites a whole directory, so one commit for each of 10,000 Receipts would write 100 million
// entries.
const separateFiles = 4096

// newRound starts a round for a number of updates on the branch ref, which may be missing from heads.
func newRound(committer *gitstate.Committer, heads map[string]*gitstate.Snapshot, ref string, updates int) *round {
	base := cmp.Or(heads[ref], gitstate.EmptySnapshot())
	sharing := updates > 1 && base.FileCount() >= separateFiles/updates
	return &round{committer: committer, heads: heads, base: base, head: base, sharing: sharing}
}

// add commits one update's changes, or keeps them for the shared commit. An update that fails is finished with its error, and the round
// continues. The only error that add returns is errNeedFetch.
func (r *round) add(u *update) error {
	u.result = Result{}
	changes, err := r.build(u)
	if err != nil {
		return r.conclude(u, err)
	}
	// A single change with a SharedSubject joins the shared commit. If it does not fit there, that commit is created first, and the change
	// is built again on top of it.
	if r.sharing && len(changes) == 1 && changes[0].SharedSubject != "" {
		if r.shared.conflictsWith(changes[0]) {
			if err := r.flush(); err != nil {
				return err
			}
			if changes, err = r.build(u); err != nil {
				return r.conclude(u, err)
			}
		}
		if len(changes) == 1 {
			r.shared.add(u, changes[0])
			return nil
		}
	}
	// Other changes get their own commits. They were built without the pending shared changes, so those are committed first, and the
	// changes are built again.
	if len(changes) > 0 && len(r.shared.changes) > 0 {
		if err := r.flush(); err != nil {
			return err
		}
		if changes, err = r.build(u); err != nil {
			return r.conclude(u, err)
		}
	}
	for _, change := range changes {
		if err := r.commit(change, u); err != nil {
			return r.conclude(u, err)
		}
	}
	return r.conclude(u, nil)
}

// conclude records the result of committing an update. A failed update is finished, and any other waits for the push. If the heads are
// cached, a failure or an empty result may be due to outdated heads, so conclude returns errNeedFetch instead.
func (r *round) conclude(u *update, failure error) error {
	switch {
	case r.cached && (failure != nil || len(u.result.Commits) == 0):
		return errNeedFetch
	case failure != nil:
		u.finish(failure)
	default:
		r.open = append(r.open, u)
	}
	return nil
}

// build returns an update's changes for the current head.
func (r *round) build(u *update) ([]Change, error) {
	if err := u.ctx.Err(); err != nil {
		return nil, err
	}
	return u.build(r.head, r.heads)
}

// commit commits a change unless it is empty, and adds the commit to the results of the updates that made the change.
func (r *round) commit(change Change, updates ...*update) error {
	if r.head.Revision() == "" && len(change.Edits) == 0 {
		return nil
	}
	t, err := r.committer.BuildTree(r.head, change.Edits)
	if err != nil {
		return err
	}
	if t.ID() == r.head.TreeID() {
		return nil
	}
	var parents []string
	if r.head.Revision() != "" {
		parents = []string{r.head.Revision()}
	}
	head, err := r.committer.Commit(updates[0].ctx, t, parents, change.Message)
	if err != nil {
		return err
	}
	r.head = head
	for _, u := range updates {
		u.result.Commits = append(u.result.Commits, head.Revision())
	}
	return nil
}

// flush creates the shared commit. If that fails, the changes are committed separately, so that one invalid change does
// not fail the others.
func (r *round) flush() error {
	shared := r.shared
	r.shared = sharedCommit{}
	if len(shared.changes) == 0 {
		return nil
	}
	err := r.commit(shared.combined(), shared.updates...)
	switch {
	case err == nil:
		r.open = append(r.open, shared.updates...)
		return nil
	case r.cached:
		return errNeedFetch
	case len(shared.changes) == 1:
		shared.updates[0].finish(err)
		return nil
	}
	return r.addSeparately(shared.updates)
}

// addSeparately adds updates without letting them share a commit.
func (r *round) addSeparately(updates []*update) error {
	sharing := r.sharing
	r.sharing = false
	defer func() { r.sharing = sharing }()
	for _, u := range updates {
		if err := r.add(u); err != nil {
			return err
		}
	}
	return nil
}

// move returns the update of the branch ref that publishes the round's commits.
func (r *round) move(ref string) gitstate.RefUpdate {
	return gitstate.RefUpdate{Ref: ref, New: r.head.Revision(), Expected: r.base.Revision()}
}

// replaceLastCommit replaces the round's head in the results of its updates with an equivalent commit of another run.
func (r *round) replaceLastCommit(revision string) {
	for _, u := range r.open {
		if n := len(u.result.Commits); n > 0 && u.result.Commits[n-1] == r.head.Revision() {
			u.result.Commits[n-1] = revision
		}
	}
}

// A sharedCommit collects the changes of several updates for one commit; see Change.SharedSubject. The zero value is empty.
type sharedCommit struct {
	changes []Change
	updates []*update       // the update of each change
	paths   map[string]bool // the edited paths
	parents map[string]bool // the directories above them
}

func (s *sharedCommit) add(u *update, change Change) {
	if len(s.changes) == 0 {
		s.paths = map[string]bool{}
		s.parents = map[string]bool{}
	}
	s.changes = append(s.changes, change)
	s.updates = append(s.updates, u)
	for _, e := range change.Edits {
		s.paths[e.Path] = true
		for dir := parent(e.Path); dir != ""; dir = parent(dir) {
			s.parents[dir] = true
		}
	}
}

// conflictsWith reports whether a change cannot join the commit, because it has another subject or edits an overlapping path.
func (s *sharedCommit) conflictsWith(change Change) bool {
	if len(s.changes) == 0 {
		return false
	}
	if s.changes[0].SharedSubject != change.SharedSubject {
		return true
	}
	for _, e := range change.Edits {
		if s.parents[e.Path] {
			return true
		}
		for path := e.Path; path != ""; path = parent(path) {
			if s.paths[path] {
				return true
			}
		}
	}
	return false
}

// combined returns one change with all edits. Its message lists the messages of the changes, unless there is only one.
func (s *sharedCommit) combined() Change {
	if len(s.changes) == 1 {
		return s.changes[0]
	}
	var edits []gitstate.Edit
	var messages []string
	for _, change := range s.changes {
		edits = append(edits, change.Edits...)
		messages = append(messages, change.Message)
	}
	subject := fmt.Sprintf(s.changes[0].SharedSubject, len(s.changes))
	return Change{Message: subject + "\n\n" + strings.Join(messages, "\n"), Edits: edits}
}

// parent returns the directory of a path, or "" at the root.
func parent(path string) string { return path[:max(0, strings.LastIndexByte(path, '/'))] }
