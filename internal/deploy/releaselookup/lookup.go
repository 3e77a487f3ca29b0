// Package releaselookup finds the desired commit that a tag, a source commit or the word "previous" names. It publishes nothing: a promotion or
// rollback continues with that commit as if the user had given it.
//
// A desired commit does not say which release it is. Unchanged Units keep older source commits, and a commit that changes no Unit
// leaves no trace. A search therefore walks back through the environment's states, and compares their Units with the release by content.
package releaselookup

import (
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Search looks for a state in the history of one environment.
type Search struct {
	Reader *builder.Reader
	// View has the newest state to consider.
	View *environment.View
	// Names are the selected Units and Stacks; empty selects all.
	Names []string
	// Target is the environment that the state is promoted to, and nil for a rollback. Names are then those of the target.
	Target *environment.View
	// Specification is the specification revision of that promotion, at which Units find their counterparts. "" means HEAD.
	Specification string
}

// A Name is a tag, a branch or a commit of the source files.
type Name struct {
	// Text is the name as the user wrote it.
	Text   string
	Commit string
}

// Parse resolves a revision that a user gave for the desired branch with the given head. It returns false for a commit of that branch,
// which needs no search, and for an unknown revision, which the caller reports when it opens it.
func Parse(ctx context.Context, store *gitstate.Store, head, revision string) (Name, bool) {
	if _, err := store.ResolveIn(ctx, head, revision); err == nil {
		return Name{}, false
	}
	if commit, err := store.Resolve(ctx, revision); err == nil {
		return Name{Text: revision, Commit: commit}, true
	}
	checkout, err := store.Resolve(ctx, "HEAD")
	if err != nil {
		return Name{}, false
	}
	commit, err := store.ResolveIn(ctx, checkout, revision) // an abbreviated ID that a shallow clone lacks
	return Name{Text: revision, Commit: commit}, err == nil
}

// clockSkew is how far the clock of a commit's author may be ahead of the clock that dates desired commits.
const clockSkew = 24 * time.Hour

// Find returns the desired commit at which the environment ran a release. Successive states can all have it, and differ only in details
// (see comparison.distance). Find takes the closest of them, and the newest among equals.
func (s Search) Find(ctx context.Context, name Name) (string, error) {
	commit, err := s.Reader.Store.SourceSnapshot(ctx, name.Commit)
	if err != nil {
		return "", err
	}
	m, err := s.newMatcher(ctx, name)
	if err != nil {
		return "", err
	}
	compared := s.newScope(m.finder)
	f := &finder{Search: s, matcher: m, scope: compared, past: s.walk(compared)}
	err = f.past.Each(ctx, func(at *history.State) (bool, error) {
		more, err := f.visit(ctx, at)
		// Earlier states were replaced before the commit existed, so they cannot have run it.
		predates := at.Commit.Time().Add(clockSkew).Before(commit.Time())
		return more && !predates, err
	})
	if err != nil {
		return "", err
	}
	if f.best == nil {
		return "", f.notFound(ctx)
	}
	s.Reader.Log.Emit(report.Notef("RELEASE", "%s ran %s at its desired commit %s",
		s.View.Environment, name.Text, report.Abbreviate(f.best.Commit.Revision())))
	if len(f.closest.undefined) > 0 {
		s.Reader.Log.Emit(report.Notef("WARN", "not compared, because %s has no document for them in the directory of %s: %s",
			name.Text, s.View.Environment, wording.Some(f.closest.undefined, maxListed)))
	}
	return f.best.Commit.Revision(), nil
}

// Has reports whether the selection has a release in the state of s.View, deployed or not.
func (s Search) Has(ctx context.Context, name Name) (bool, error) {
	m, err := s.newMatcher(ctx, name)
	if err != nil {
		return false, err
	}
	c, err := m.compare(ctx, s.present(), s.newScope(m.finder))
	return c.matches(), err
}

func (s Search) present() *history.State { return history.NewState(s.View.Desired, s.View.State) }

func (s Search) walk(compared scope) *history.Walk {
	return history.New(s.Reader.Store, s.View.State, s.View.Cache).Walk(s.View.Desired, compared.Scope, s.Reader.NewComparer())
}

// A finder holds the progress of Find.
type finder struct {
	Search
	matcher *matcher
	scope   scope
	past    *history.Walk
	// best is the closest deployed state so far, and closest its comparison.
	best    *history.State
	closest comparison
	// undeployed are the Units that were not deployed in the newest state that has the release.
	undeployed []string
}

// visit considers one state, and reports whether an earlier one may be better.
func (f *finder) visit(ctx context.Context, at *history.State) (more bool, err error) {
	c, err := f.matcher.compare(ctx, at, f.scope)
	if err != nil || !c.matches() {
		return f.best == nil, err
	}
	if len(c.waiting) > 0 { // they may be about to get any release
		return true, nil
	}
	if f.best != nil && c.distance >= f.closest.distance {
		return true, nil
	}
	if f.Target != nil && f.best == nil {
		if rollback, units := f.past.RolledBack(ctx, at, c.units); rollback != nil {
			return false, fmt.Errorf("%s cannot be promoted: %s has rolled back %s (%s); release a later commit with the fix",
				f.matcher.name.Text, f.View.Environment, wording.Some(units, maxListed), rollback.Reason)
		}
	}
	undeployed, err := f.past.Undeployed(ctx, at, c.units)
	if err != nil {
		return false, err
	}
	if len(undeployed) > 0 {
		if f.undeployed == nil {
			f.undeployed = undeployed
		}
		return true, nil
	}
	if f.Target != nil { // a promotion may also need proof that the consumers work with the release
		consumers, err := f.past.Undeployed(ctx, at, at.Graph.Deployment(c.units))
		if err != nil {
			return false, err
		}
		c.distance += len(consumers)
	}
	if f.best == nil || c.distance < f.closest.distance {
		f.best = at
		f.closest = c
	}
	return c.distance > 0, nil
}
