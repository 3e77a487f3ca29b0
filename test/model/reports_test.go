package model

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// The checks in this file hold invariant 19 of docs/spec/invariants.md under kills, cancellations and overlapping jobs.

// checkPage renders the page of a job that has ended, and compares it with the changes that the job has made.
func (w *world) checkPage(j *job) {
	run := j.outcome.Run
	if j.killed || run.Operation == "" {
		return
	}
	if j.err != nil { // as in the Action
		run.Result = report.RunFailed
	}
	var err error
	if j.page, err = reporttest.ReadPage(markdown.Comment(run, markdown.Options{})); err != nil {
		w.t.Errorf("false report of job %s: %v:\n%s", j.name, err, j.page.Text)
	}
	for _, unit := range j.page.Units(reporttest.Untouched) {
		if j.hasChanged(unit) {
			w.t.Errorf("false report of job %s: it has changed %s:\n%s", j.name, unit, j.page.Text)
		}
	}
	for _, unit := range j.page.Units("updated 2 resources") {
		if !j.hasChanged(unit) {
			w.t.Errorf("false report of job %s: it has not changed %s:\n%s", j.name, unit, j.page.Text)
		}
	}
	for unit := range j.page.Says {
		_, deleted := j.finalized.Load(unit)
		if deleted && !strings.Contains(j.page.Text, "`"+unit+"` was deleted") {
			w.t.Errorf("false report of job %s: it has deleted %s:\n%s", j.name, unit, j.page.Text)
		}
	}
}

func (j *job) hasChanged(unit string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Contains(j.steps, "first "+unit)
}

// checkSuccess checks that the Units on the page of a job that has just succeeded have their desired values. If it was paused with only
// housekeeping left, they may have had them at that time, because other jobs can deploy between the last check of any job and its end.
func (w *world) checkSuccess(j *job) {
	if !closed(j.done) || !j.page.Succeeded() {
		return
	}
	run := j.outcome.Run
	desired, live := w.load(w.at(run.DesiredRevision), gitstate.EmptySnapshot()), w.cloud.values()
	for _, unit := range j.page.Units(reporttest.Applied + "|deleted|" + reporttest.Untouched) {
		want := ""
		if u := desired.Unit(unit); u != nil && j.page.Says[unit] != "deleted" {
			want = valueOf(u.Spec)
		}
		hasItsObjects := func(name string) bool { return name != unit && identity(name) == identity(unit) }
		if want == "" && slices.ContainsFunc(desired.Names(), hasItsObjects) {
			continue // another job has created it again under its other name
		}
		key := run.Environment + "/" + identity(unit)
		wasTrue := j.liveAtPause != nil && j.liveAtPause[key] == [2]string{want, want}
		if got := live[key]; got != [2]string{want, want} && !wasTrue {
			w.t.Fatalf("false report of job %s: want %s at %q, but %q is live:\n%s", j.name, unit, want, got, j.page.Text)
		}
	}
}

// checkInspection compares the clean Units of status and the live releases of history with the infrastructure.
func (m *monitor) checkInspection() {
	heads := [2]string{m.head(desiredRef(m.env)).Revision(), m.head(observedRef(m.env)).Revision()}
	if heads == m.inspected {
		return
	}
	m.inspected = heads
	var releases []releasenotes.Event
	status := m.must(func(ctx context.Context, e *engine.Engine) (_ operation.Outcome, err error) {
		if releases, err = e.Releases(ctx, rollback.Request{Target: target(m.env)}, 2); err != nil {
			return operation.Outcome{}, err
		}
		return e.Status(ctx, engine.StatusRequest{Target: target(m.env)})
	})
	for _, u := range status.Run.Units {
		if u.State == report.Clean {
			m.wantLive("status", heads[0], u.Unit)
		}
	}
	for _, release := range releases {
		if release.Release.State == report.ReleaseLive {
			m.wantLive("history", release.Revision, release.Units...)
		}
	}
}

// wantLive checks that Units run the versions that a desired commit gives them.
func (m *monitor) wantLive(command, revision string, units ...string) {
	desired := m.load(m.at(revision), gitstate.EmptySnapshot())
	want := versionsIn(desired)
	for _, name := range desired.Deleting() {
		delete(want, identity(name))
	}
	for _, unit := range units {
		if deleted := want[identity(unit)] == ""; deleted && m.hasSuccessor(unit) {
			continue
		}
		for _, value := range m.cloud.values()[m.env+"/"+identity(unit)] {
			if !strings.HasPrefix(value+"(", want[identity(unit)]+"(") { // both are "" for a deleted Unit
				m.t.Fatalf("false report of %s: %s/%s has %q at %.12s, but %q is live", command, m.env, unit, want[identity(unit)], revision, value)
			}
		}
	}
}

// hasSuccessor reports whether a Unit exists under its other name. The cloud has the same objects for both names.
func (m *monitor) hasSuccessor(unit string) bool {
	return slices.ContainsFunc(m.state(m.env).Names(), func(name string) bool { return name != unit && identity(name) == identity(unit) })
}
