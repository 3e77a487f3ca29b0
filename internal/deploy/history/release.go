package history

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A Release is one set of versions of the Units in a scope. It lasts for several desired commits: its deployment makes one for each
// dependency level, and other services add theirs.
type Release struct {
	// Commit is the desired commit that restores the release: the newest at which it passed, or else the newest that has it.
	Commit *gitstate.Snapshot
	// Versions has the Units by the names that they had then. It lacks those that waited for their first document.
	Versions map[string]Version
	// Passed reports that the Units and their producers were deployed together.
	Passed bool
	// Rollback is the rollback that withdrew the release, or nil. Walk.Reverted also finds reverts.
	Rollback *holds.Rollback
	// Commits are its desired commits, newest first. The last one started its deployment.
	Commits []*gitstate.Snapshot

	// newest is its last state, and before that of the previous release, or nil.
	newest, before *State
	// laterRollbacks are the rollbacks that followed it and restored an earlier state.
	laterRollbacks []rollback
}

// Has reports whether a desired commit belongs to the release, or is the candidate that one of its commits merged.
func (r *Release) Has(revision string) bool {
	return slices.ContainsFunc(r.Commits, func(commit *gitstate.Snapshot) bool {
		return commit.Revision() == revision || slices.Index(commit.Parents(), revision) > 0
	})
}

// Releases yields the releases of the scope, newest first, and reads the branches only as far as the caller continues. A time in which
// the scope had no Units is a release without versions.
func (w *Walk) Releases(ctx context.Context) iter.Seq2[*Release, error] {
	return func(yield func(*Release, error) bool) {
		var r *Release
		more := true
		err := w.Each(ctx, func(at *State) (bool, error) {
			if r != nil {
				if extended, err := w.extend(ctx, r, at); extended || err != nil {
					return true, err
				}
				r.before = at
				if more = yield(r, nil); !more {
					return false, nil
				}
			}
			r = w.newRelease(ctx, at)
			return w.extend(ctx, r, at)
		})
		if err != nil {
			yield(nil, err)
		} else if more {
			yield(r, nil)
		}
	}
}

// newRelease starts a release at its newest state, which is the visited one.
func (w *Walk) newRelease(ctx context.Context, at *State) *Release {
	r := &Release{Commit: at.Commit, Versions: map[string]Version{}, newest: at, laterRollbacks: slices.Clone(w.rollbacks)}
	named := w.scope.Named(at.State)
	for _, name := range named {
		if u := at.Unit(name); u != nil {
			r.Versions[name] = VersionOf(u.Unit)
		}
	}
	r.Rollback, _ = w.RolledBack(ctx, at, named)
	return r
}

// extend adds the visited state to a release if each Unit has its version there or waits for it, and reports whether it did.
func (w *Walk) extend(ctx context.Context, r *Release, at *State) (bool, error) {
	named := w.scope.Named(at.State)
	changed := w.changed(ctx, at, r.newest, lists.Union(named, w.scope.Named(r.newest.State)))
	for _, name := range changed {
		waits := slices.ContainsFunc(at.Blocks.Units(), func(waiting string) bool { return w.renames.Of(waiting) == name })
		if !waits {
			return false, nil
		}
	}
	r.Commits = append(r.Commits, at.Commit)
	if r.Passed || len(changed) > 0 {
		return true, nil
	}
	undeployed, err := w.Undeployed(ctx, at, named)
	if err != nil {
		return false, err
	}
	if len(undeployed) == 0 {
		r.Passed = true
		r.Commit = at.Commit
	}
	return true, nil
}

// Reverted reports whether a Unit of a release has since returned to an older version, by whatever means. It is no field of Release,
// because it reads the history before the release.
func (w *Walk) Reverted(ctx context.Context, r *Release) (bool, error) {
	return w.reverted(ctx, r, slices.Sorted(maps.Keys(r.Versions)))
}

// reverted is Reverted for some Units. It skips those that the release lacks.
func (w *Walk) reverted(ctx context.Context, r *Release, units []string) (bool, error) {
	for _, name := range units {
		if !r.Versions[name].Exists() {
			continue
		}
		c := Comparer{Files: w.files, Environment: w.present.Environment, References: r.newest.Origins.Recorded(r.newest.Unit(name))}
		for _, a := range c.releasedAspects(ctx, r.newest.State) {
			if a.Same(r.Versions[name], w.history.Current(name)) {
				continue
			}
			versions, err := w.history.versionsOf(ctx, name)
			if err != nil {
				return false, err
			}
			if line := newTimeline(versions, r.Versions[name], a); slices.ContainsFunc(line.later, line.returnsWith) {
				return true, nil
			}
		}
	}
	return false, nil
}
