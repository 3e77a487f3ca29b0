// Package guard decides whether a candidate may be published. It builds and publishes nothing.
//
// A guard compares the result of package builder with a view of the environment, and refuses a change that the user is unlikely to
// intend: an older or unpushed commit, documents that no promotion has released, the loss of a hotfix, or a change of a frozen Unit.
// Most guards have an option that overrides them, and then log a warning. apply.Applier.Admit has the order in which they run.
package guard

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Guards decide whether the candidates of one run may be published. Each guard is a method that takes a view and the result of a build,
// and returns an error to refuse it. The result has no candidate if that could not be built.
//
// Guards remember what the run has seen and accepted, because some refuse the changes that other runs make meanwhile.
type Guards struct {
	// Older describes a deliberate return to an older commit.
	Older Downgrade

	store *gitstate.Store
	// commits finds the changes that one commit has and another lacks.
	commits  sourceenv.Reader
	clone    clone
	log      *builder.Log
	ancestry ancestry // see ancestryOf

	warnings []report.Problem // see Warnings
	pushed   latch            // the remote is known to have the documents
	tested   latch            // Tested has accepted the documents
	unpulled bool             // ReportClone has found the checked-out branch behind the remote
	seen     *observed.State  // the state as this run last read or published it

	firstHolds holds.List // the holds in force when the run started
	selected   []string   // see Select
}

// New returns the Guards of a run that builds its candidates with r.
func New(r *builder.Reader) *Guards {
	return &Guards{store: r.Store, commits: sourceenv.Reader{Store: r.Store, Emit: r.Log.Emit}, log: r.Log,
		clone: clone{store: r.Store, work: r.Work, list: r.Worktree, remote: r.Environments.Remote, offline: r.Environments.Offline,
			jobCommit: r.Commit}}
}

// Observe records a view as known to this run. Later differences are the work of other runs.
func (g *Guards) Observe(view *environment.View) {
	if g.seen == nil {
		g.firstHolds = view.Holds
	}
	g.seen = view.State
}

// Warnings returns the changes that the request drops and the guards that it overrode, for the run's report.
func (g *Guards) Warnings() []report.Problem { return g.warnings }

// warnOnce logs a warning and keeps it, unless an earlier candidate had it too.
func (g *Guards) warnOnce(note report.Note) {
	if problem := note.Problem(report.Warning); !slices.ContainsFunc(g.warnings, problem.SameAs) {
		g.warnings = append(g.warnings, problem)
		g.log.Emit(note.AsWarning())
	}
}

// ancestryOf returns the ancestry of a build's source commit. All guards and all candidates of the run share its cached answers.
func (g *Guards) ancestryOf(built builder.Result) ancestry {
	if g.ancestry.known == nil || g.ancestry.revision != built.Documents.Revision {
		g.ancestry = newAncestry(g.store.History, built.Documents.Revision)
	}
	return g.ancestry
}

// A latch remembers that a check has passed. It serves the checks of documents and files, which all candidates of a run share.
type latch struct{ passed bool }

// check calls run and returns its error, unless an earlier call has succeeded.
func (l *latch) check(run func() error) (err error) {
	if !l.passed {
		err = run()
		l.passed = err == nil
	}
	return err
}
