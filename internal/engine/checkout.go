package engine

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Checkout answers questions about the user's clone. It changes nothing.
type Checkout struct {
	store        *gitstate.Store
	environments *environment.Repository
	work         *authored.Tree
	root         string
	directory    string // where relative file arguments start
	emit         func(report.Event)
}

// EnvironmentNames returns the environments of the checkout, sorted.
func (co *Checkout) EnvironmentNames() ([]string, error) {
	p, err := environment.LoadProject(co.work)
	if err != nil {
		return nil, err
	}
	names, err := environment.Names(co.work, p)
	slices.Sort(names)
	return names, err
}

// AbandonedEnvironments returns an error for each deployed environment whose document was removed.
func (co *Checkout) AbandonedEnvironments(ctx context.Context) []error {
	return co.environments.Abandoned(ctx)
}

// HasDocuments reports whether the checkout has Units or Stacks of an environment.
func (co *Checkout) HasDocuments(name string) bool {
	p, err := environment.LoadProject(co.work)
	if err != nil {
		return false // reported by the operation
	}
	return authored.HasDocuments(co.work, p.EnvironmentsPath, name)
}

// DefaultRevision returns the revision to read documents from: the request's own, or else HEAD. It returns "", which
// selects the worktree, if a file argument is standard input or differs from HEAD.
func (co *Checkout) DefaultRevision(ctx context.Context, r apply.Request) string {
	if r.SourceRevision != "" {
		return r.SourceRevision
	}
	revision, err := co.store.Resolve(ctx, "HEAD")
	if err != nil {
		return "" // nothing is committed yet
	}
	head, err := co.store.SourceSnapshot(ctx, revision) // a partial clone may lack some of its files
	if err != nil {
		if len(r.Files) > 0 {
			return "" // they cannot be compared
		}
		return "HEAD" // the operation reports why it cannot be read
	}
	committed := authored.Follow(head)
	for _, arg := range r.Files {
		within, inside := authored.Within(co.root, platform.Absolute(co.directory, arg))
		if arg == "-" || !inside {
			return ""
		}
		listing, err := authored.List(co.work, within)
		if err != nil {
			return ""
		}
		files := listing.Documents
		if len(listing.Stacks) > 0 {
			files = append(files, listing.Stacks[0].File)
		}
		for _, file := range files {
			if !co.isCommitted(file, head, committed) {
				return ""
			}
		}
	}
	return "HEAD"
}

// isCommitted reports whether a file of the worktree holds the same document as at HEAD. committed is head with its symbolic
// links followed.
func (co *Checkout) isCommitted(file string, head *gitstate.Snapshot, committed *authored.Tree) bool {
	now, err := co.work.ReadFile(file)
	if err != nil {
		return false
	}
	if blob := head.BlobID(file); blob != "" && document.BlobID(now) == blob {
		return true
	}
	then, err := committed.ReadFile(file)
	return err == nil && authored.SameDocument(now, then)
}

// Root returns the directory of the worktree.
func (co *Checkout) Root() string { return co.root }

// fromRoot makes a file argument relative to the repository root. A path that does not exist in the working directory is unchanged.
func (co *Checkout) fromRoot(file string) string {
	absolute := platform.Absolute(co.directory, file)
	if real, err := filepath.EvalSymlinks(filepath.Dir(absolute)); err == nil {
		absolute = filepath.Join(real, filepath.Base(absolute))
	}
	within, inside := authored.Within(co.root, absolute)
	if !inside {
		return file
	}
	if _, err := os.Lstat(absolute); err != nil {
		return file
	}
	return within
}

// KnownNames lists the branches and tags that the clone knows, without asking the remote.
func (co *Checkout) KnownNames() (branches, tags []string) {
	return co.store.Clone.KnownNames(co.environments.Remote)
}

// FirstParents returns up to limit commits of a revision's first-parent history, newest first.
func (co *Checkout) FirstParents(ctx context.Context, revision string, limit int) ([]string, error) {
	return co.store.History.FirstParents(ctx, revision, limit)
}

// RemoteHead returns the current commit of a remote branch, and whether the branch exists.
func (co *Checkout) RemoteHead(ctx context.Context, branch string) (revision string, exists bool, err error) {
	return co.store.Remote.Head(ctx, branch)
}
