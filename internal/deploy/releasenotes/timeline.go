// Package releasenotes describes what an environment has run and what it would run next: the events of its desired branch, the names of its
// releases, and the changes between two versions of a Unit. It only explains. Package history decides whether a release has passed.
package releasenotes

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Describer words the releases and the changes of Units. It redacts its results.
type Describer struct {
	Environments *environment.Repository
	// Runner provides the drivers, the secrets to redact, and the comparison of input files.
	Runner *runner.Executor
	// OmitNames leaves the names of releases empty. Set it for a report that shows none, because a name may cost a fetch.
	OmitNames bool
	// files is set by SharingFiles.
	files *inputs.Comparer
}

// SharingFiles returns a Describer whose Comparers are forks of one, so that they do not each read the documents of all environments.
func (r *Describer) SharingFiles() *Describer {
	sharing := *r
	sharing.files = r.Comparer()
	return &sharing
}

// Comparer returns a Comparer for the input files of Units.
func (r *Describer) Comparer() *inputs.Comparer {
	if r.files != nil {
		return r.files.Fork()
	}
	return r.Runner.NewComparer()
}

// Commit reads a commit, or returns nil if it is not available. Offline it reads only the clone.
func (r *Describer) Commit(ctx context.Context, revision string) (commit *gitstate.Snapshot) {
	switch {
	case revision == "":
	case r.Environments.Offline:
		commit, _ = r.Environments.Store.Known(ctx, revision)
	default:
		commit, _ = r.Environments.Store.SourceSnapshot(ctx, revision)
	}
	return commit
}

// Redact removes the secrets from a text.
func (r *Describer) Redact(text string) string { return r.Runner.Masker.String(text) }
