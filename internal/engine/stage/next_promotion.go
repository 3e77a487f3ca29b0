package stage

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A change reaches a promoted environment through its source, which may be promoted too, or follow earlier stages. This file finds the
// holds on that path. The guards of each environment say what they stop, and the promotion's preview says what it takes from its source.

// A NextPromotion has the changes that a commit is planned to bring to a promoted environment.
type NextPromotion struct {
	View *environment.View
	// Base is the commit that Commit has started from, or "".
	Commit, Base string
	Units        []string
	// Stages has the environments of each stage of the workflow, if that is known.
	Stages [][]string
}

// HeldUpstream returns the planned Units that holds in other environments keep out of the next promotion, and a warning about those holds.
func (op *Operation) HeldUpstream(ctx context.Context, p NextPromotion) ([]string, []report.Problem, error) {
	w := &upstream{NextPromotion: p, check: check{op: op, commit: p.Commit, files: op.Apply.Builder.NewComparer()}}
	if err := w.open(ctx); err != nil || !slices.ContainsFunc(slices.Concat(w.path[1:], w.earlier), (*target).hasHolds) {
		return nil, nil, err
	}
	stopped, err := w.notPromoted(ctx, 0, p.Units)
	if err != nil || len(stopped.units) == 0 || len(stopped.holds) == 0 {
		return nil, nil, err
	}
	return stopped.units, []report.Problem{stopped.warning(report.Textf("`%s`", stopped.holds[0].Environment))}, nil
}

// An upstream is one HeldUpstream in progress.
type upstream struct {
	NextPromotion
	// path has the planned environment, its source, and so on. The check is that of the last one against its earlier stages.
	path []*target
	check
}

// open reads the environments of the path and of the earlier stages.
func (w *upstream) open(ctx context.Context) error {
	t, err := w.op.newTarget(w.View, apply.Request{})
	if err != nil {
		return err
	}
	for {
		t.documents = apply.Request{Target: t.view.Target, Authored: true, NextPromotion: t.policy.ByPromotion()}
		w.path, w.own = append(w.path, t), t
		if !t.policy.ByPromotion() {
			stages := Sequence(w.Stages)
			w.earlier, err = w.op.openEarlier(ctx, stages.Before(stages.Index(t.name), t.name))
			return err
		}
		source := t.view.PromotionSource()
		if slices.ContainsFunc(w.path, func(known *target) bool { return known.name == source }) {
			return nil
		}
		found, err := w.op.openEarlier(ctx, []string{source})
		if len(found) == 0 {
			return err
		}
		t = found[0]
	}
}

// notDeployed returns those of some Units that will not get the commit in the environment of the path with an index.
func (w *upstream) notDeployed(ctx context.Context, index int, units []string) (holdEffect, error) {
	stopped, err := w.path[index].holdEffectOf(ctx, w.Commit, units)
	if err != nil {
		return stopped, err
	}
	if index+1 < len(w.path) {
		more, err := w.notPromoted(ctx, index, units)
		return stopped.and(more), err
	}
	for _, t := range w.earlier {
		more, err := w.stoppedBy(ctx, t, units)
		if err != nil {
			return stopped, err
		}
		stopped = stopped.and(more)
	}
	return stopped, nil
}

// notPromoted returns those of some Units whose changes stay out of the next promotion to the environment of the path with an index.
func (w *upstream) notPromoted(ctx context.Context, index int, units []string) (stopped holdEffect, _ error) {
	t, source := w.path[index], w.path[index+1]
	own, err := t.releaseAt(ctx, w.Commit)
	if own == nil {
		return stopped, err
	}
	theirs, err := source.releaseAt(ctx, w.Commit)
	if theirs == nil {
		return stopped, err
	}
	base, err := t.releaseAt(ctx, w.Base)
	if err != nil {
		return stopped, err
	}
	// A refused promotion may have a candidate too. Without one, no change is known to arrive.
	preview, _ := w.op.Promote.Preview(ctx, t.view.WithHolds(nil), source.view, w.Commit)
	holdsOn := func(units ...releasedUnit) holds.List {
		return source.view.Origins().Freezing(theirs.graph.Line(counterpartNames(own, theirs, units...)))
	}
	waiting := w.waitingForRollbacks(ctx, t, own, preview.LeftOut, holdsOn)
	var lacking, unedited []releasedUnit
	for _, u := range own.units {
		if !slices.Contains(units, u.name) {
			continue
		}
		before, _ := base.find(u.current)
		compare := w.comparer(t, u)
		switch edits := compare.Edits(ctx, before.Version, u.Version); {
		case leftOutFor(preview.LeftOut, selection.HeldUpstream, u.name):
			stopped = stopped.and(holdEffect{[]string{u.name}, holdsOn(u)})
		case waiting.has(u.name):
			stopped = stopped.and(holdEffect{[]string{u.name}, waiting.holds})
		case len(edits) == 0:
			unedited = append(unedited, u)
		case sharesEdit(edits, compare.Edits(ctx, versionIn(preview.Candidate, u.name), u.Version)):
			lacking = append(lacking, u)
		case t.policy.RefusesUntested() && slices.ContainsFunc(edits, editsFiles): // the source must run them first
			lacking = append(lacking, u)
		}
	}
	inSource, err := w.notDeployed(ctx, index+1, counterpartNames(own, theirs, lacking...))
	for _, u := range lacking {
		if slices.ContainsFunc(counterpartNames(own, theirs, u), inSource.has) {
			stopped = stopped.and(holdEffect{[]string{u.name}, inSource.holds})
		}
	}
	following := own.graph.Deployment(stopped.units)
	for _, u := range unedited {
		if slices.Contains(following, u.name) {
			stopped = stopped.and(holdEffect{units: []string{u.name}})
		}
	}
	return stopped, err
}

// waitingForRollbacks returns the Units of t whose changes wait with the services that a promotion leaves out for a rollback in its source.
func (w *upstream) waitingForRollbacks(ctx context.Context, t *target, own *release, leftOut selection.Exclusions,
	holdsOn func(...releasedUnit) holds.List) holdEffect {
	causes := slices.DeleteFunc(leftOut.Listed(), func(service selection.Exclusion) bool { return service.Cause != selection.HeldUpstream })
	waiting := w.waitingWith(ctx, t, own, causes)
	isBehind := func(u releasedUnit) bool {
		return slices.ContainsFunc(waiting, func(service selection.Exclusion) bool { return slices.Contains(service.Behind, u.name) })
	}
	return holdEffect{waiting.Units(), holdsOn(slices.DeleteFunc(slices.Clone(own.units), func(u releasedUnit) bool { return !isBehind(u) })...)}
}

func counterpartNames(own, theirs *release, units ...releasedUnit) (names []string) {
	for _, u := range units {
		for _, counterpart := range counterparts(change{releasedUnit: u}, own, theirs) {
			names = append(names, counterpart.name)
		}
	}
	return names
}

func leftOutFor(leftOut selection.Exclusions, cause selection.Cause, unit string) bool {
	return slices.ContainsFunc(leftOut, func(e selection.Exclusion) bool { return e.Cause == cause && slices.Contains(e.Units, unit) })
}

// versionIn returns the version of a Unit in a candidate, which may be nil.
func versionIn(c *desired.Candidate, unit string) history.Version {
	d, _ := c.Decision(unit)
	return releasedUnitOf(c, d).Version
}

// editsFiles reports whether a result of history.Comparer.Edits changes the files of a Unit, and not only a setting.
func editsFiles(edit string) bool { return edit == "/source" || !strings.HasPrefix(edit, "/") }

// sharesEdit reports whether two results of history.Comparer.Edits have an edit in common. That of a whole Unit or source includes all.
func sharesEdit(a, b []string) bool {
	isWhole := func(edit string) bool { return edit == "/" || edit == "/source" }
	return len(a) > 0 && len(b) > 0 && (overlap(a, b) || slices.ContainsFunc(slices.Concat(a, b), isWhole))
}
