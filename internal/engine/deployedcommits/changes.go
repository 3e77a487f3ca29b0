// Package deployedcommits finds out where the recent commits of the source branch are live. It only reads Git, and knows nothing about
// pull requests or next steps.
//
// A commit edits parts of a Unit: its input files, those of the Artifacts that it reads, and the fields of its expanded document. The
// package lists the edits of each part, and compares them with the version of the Unit that its Receipt names. It compares content, so a
// squash, a pick and a copied image count like the commit itself.
package deployedcommits

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Query names the environments and the head of the source branch.
type Query struct {
	Branch, Head string
	// Environments lists the sources of promotions before their targets. Views lacks those that cannot be read.
	Environments []string
	Views        map[string]*environment.View
}

// An Answer has the states of the changes, and answers further questions about them. Its texts are not redacted. It is not safe for
// concurrent use.
type Answer struct {
	report.Changes
	*window
	files *inputs.Comparer
	units map[unitKey]*unit
}

type unitKey struct{ environment, name string }

// Read returns the state of each recent commit in each service that it affects.
func Read(ctx context.Context, repository *environment.Repository, files *inputs.Comparer, r Query) (*Answer, error) {
	w := readWindow(ctx, repository, r.Head)
	a := &Answer{window: w, files: files, units: map[unitKey]*unit{}}
	a.Changes = report.Changes{Branch: r.Branch, Revision: r.Head, Searched: len(w.log), Complete: w.complete, Environments: r.Environments,
		Commits: make([]report.Change, len(w.log)), Since: w.oldestTime()}
	for at, commit := range w.log {
		a.Commits[at] = report.Change{Commit: commit.Revision, Title: commit.Title, Places: []report.Place{}}
	}
	finder := partFinder{window: w, files: files.IndexEdits(r.Head, w.log), documents: readDocuments(ctx, w, r.Views),
		tracer: sourceenv.Reader{Store: w.store, Emit: func(report.Event) {}}.NewTracer()}
	var unreadable []string
	for _, name := range r.Environments {
		view := r.Views[name]
		if view == nil {
			unreadable = append(unreadable, name)
			continue
		}
		origin.ExpectCommits(w.store.Remote, view.Desired, view.State)
		units, err := finder.unitsOf(ctx, view)
		if err != nil {
			return nil, err
		}
		for _, u := range units {
			a.units[unitKey{name, u.name}] = u
		}
		for at, places := range placesOf(ctx, view, units) {
			a.Commits[at].Places = append(a.Commits[at].Places, places...)
		}
	}
	for at, c := range a.Commits {
		a.Commits[at] = withUnknown(c, unreadable)
	}
	slices.Reverse(a.Commits)
	return a, ctx.Err()
}

// withUnknown returns a change whose services have an unknown state in some environments.
func withUnknown(c report.Change, environments []string) report.Change {
	var unknown report.Change
	for _, name := range environments {
		for _, p := range c.Places {
			unknown.Places = append(unknown.Places, report.Place{Service: p.Service, Environment: name, State: report.ChangeUnknown, Units: []string{}})
		}
	}
	return c.With(unknown)
}

// placesOf returns the places of an environment, by the position of their commit.
func placesOf(ctx context.Context, view *environment.View, units []*unit) map[int][]report.Place {
	graph := selection.OfState(view.State)
	causes := &causeFinder{view: view}
	places := map[int][]report.Place{}
	for _, u := range units {
		if len(u.parts) == 0 {
			continue
		}
		service := graph.ServiceOf(u.name)
		for at, v := range u.judge(ctx, u.running(ctx)) {
			p := report.Place{Service: service.Name, Environment: view.Environment, State: v.state, Lacks: v.lacks, Units: []string{u.name}}
			if p.State == report.ChangeWaiting {
				p = causes.explain(ctx, p, u, at, service)
			}
			if own := lists.Find(places[at], func(other report.Place) bool { return other.Service == p.Service }); own != nil {
				*own = joined(*own, p)
			} else {
				places[at] = append(places[at], p)
			}
		}
	}
	return places
}

// joined returns the place of two Units of one service. The more urgent one decides.
func joined(a, b report.Place) report.Place {
	if b.State.Outranks(a.State) {
		a, b = b, a
	}
	if a.State.Pending() == b.State.Pending() && a.State.Runs() == b.State.Runs() {
		a.Units, a.Lacks, a.Released = lists.AppendNew(a.Units, b.Units...), max(a.Lacks, b.Lacks), a.Released && b.Released
	}
	return a
}

// A causeFinder finds the failure, the rollback or the hold that keeps a change from a Unit.
type causeFinder struct {
	view *environment.View
	// rollbacks are read when they are first needed.
	rollbacks *[]holds.Rollback
}

// explain returns the place of a Unit that lacks the commit at a position, with its cause.
func (f *causeFinder) explain(ctx context.Context, p report.Place, u *unit, at int, service selection.Service) report.Place {
	freezing := f.view.Origins().Freezing([]string{u.name})
	keepsArtifacts := len(freezing) > 0 && u.running(ctx).document == u.desired().document // whatever its producers have built since
	if p.Released = !keepsArtifacts && u.judge(ctx, u.desired())[at].state.Runs(); p.Released {
		for _, name := range append([]string{u.name}, service.Units...) {
			if history.RunFailureOf(f.view.State, name) == history.NoRunFailure {
				continue
			}
			attempt, _ := f.view.State.Attempt(name) // RunFailureOf has read it
			p.Failure = report.FailedAttemptOf(attempt)
			p.State, p.Time, p.Units = report.ChangeFailed, p.Failure.Time, lists.Unique([]string{name, u.name})
			break
		}
		return p
	}
	for _, r := range f.recentRollbacks(ctx, u.store) {
		if slices.Contains(r.Units, u.name) && u.judge(ctx, u.versionAt(r.Before))[at].state.Runs() {
			p.State, p.Time, p.Reason = report.ChangeRolledBack, r.Commit.Time().UTC(), r.Reason
			p.By = cmp.Or(publish.Requester(r.Commit.Message()), r.Commit.Author())
			if h := lists.Find(f.view.Holds, func(h holds.Hold) bool { return h.From == r.Before.Revision() && h.IsRollback() }); h != nil {
				p.By = cmp.Or(h.By, p.By) // it also names the run
			}
			return p
		}
	}
	if len(freezing) > 0 {
		h := freezing[len(freezing)-1]
		p.State, p.Time, p.By, p.Reason = report.ChangeHeld, h.At.UTC(), h.By, h.Reason
	}
	return p
}

func (f *causeFinder) recentRollbacks(ctx context.Context, store *gitstate.Store) []holds.Rollback {
	if f.rollbacks == nil && f.view.Desired.Revision() != "" {
		found, _ := holds.RecentRollbacks(ctx, store, f.view.Desired) // without them, the change still does not count as live
		f.rollbacks = &found
	}
	if f.rollbacks == nil {
		return nil
	}
	return *f.rollbacks
}

// LiveSince returns the time at which the last Unit of a place got a change that it runs, or zero if that is out of reach.
func (a *Answer) LiveSince(ctx context.Context, commit string, p report.Place) (since time.Time) {
	for _, name := range p.Units {
		got := a.units[unitKey{p.Environment, name}].since(ctx, a.positions[commit])
		if got.IsZero() {
			return time.Time{}
		}
		if got.After(since) {
			since = got
		}
	}
	return since
}

// Runs returns report.Cell.Runs for the Units of a service.
func (a *Answer) Runs(ctx context.Context, environment, service string, units []string) []report.Change {
	var upTo, picks []report.Change
	lacksEarlier := false
	for _, c := range slices.Backward(a.Commits) {
		switch state := c.At(service, environment).State; {
		case state.Pending():
			lacksEarlier = true
		case state.Runs() && lacksEarlier:
			picks = append(picks, c)
		case state.Runs():
			upTo = []report.Change{c}
		}
	}
	var code []inputs.Unit
	var unmerged []report.Change
	for _, name := range units {
		u := a.units[unitKey{environment, name}]
		if u == nil || !u.hasOwnFiles || u.running(ctx).revision == "" {
			continue
		}
		files := sourceenv.Files{Inputs: inputs.OfDesired(environment, u.running(ctx).document)}
		l, _ := a.lineageOf(ctx, files.Revision()) // a commit that is out of reach names itself
		if len(l.side) == 0 {
			code = append(code, files.Inputs)
			continue
		}
		code = append(code, files.Inputs.At(l.side[len(l.side)-1].Parent))
		if commits, _ := (sourceenv.Reader{Store: a.store}).Lacking(ctx, files.Content(a.files), a.Revision); commits != "" {
			fix := lists.Find(l.side, func(c gitstate.LogEntry) bool { return c.PickedFrom == "" }) // settings may follow it
			unmerged = []report.Change{{Commit: cmp.Or(fix, &l.side[0]).Original()}}
		}
	}
	if len(upTo) == 0 {
		upTo = a.lastChange(ctx, code, picks)
	}
	return slices.Concat(upTo, picks, unmerged)
}

// lastChange returns the newest change of the files of some Units that is none of the picks, as a list of at most one.
func (a *Answer) lastChange(ctx context.Context, units []inputs.Unit, picks []report.Change) (last []report.Change) {
	var newest time.Time
	for _, u := range units {
		release := a.files.LastChange(ctx, u)
		var at time.Time
		if commit, stored := a.store.Stored(release.Revision); stored {
			at = commit.Time()
		}
		isPick := slices.ContainsFunc(picks, func(c report.Change) bool { return c.Commit == release.Revision })
		if !isPick && (last == nil || at.After(newest)) {
			last, newest = []report.Change{{Commit: release.Revision, Title: release.Subject}}, at
		}
	}
	return last
}
