package promote

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A comeback is a rollback of the target that the promotion would undo.
type comeback struct {
	rollback holds.Rollback
	// units are the released Units that would get the withdrawn release, and candidate has their documents.
	units     []string
	candidate *desired.Candidate
}

// describe names the release as part of a sentence.
func (c comeback) describe(target string) string {
	return fmt.Sprintf("the release that %s rolled back on %s (%s)", target, c.rollback.Commit.Time().UTC().Format(time.DateOnly), c.rollback.Reason)
}

// findComebacks returns the recent rollbacks that the promotion would undo, newest first.
func (in *incoming) findComebacks(ctx context.Context) (found []comeback, err error) {
	rollbacks, err := history.RecentRollbacks(ctx, in.svc.Environments.Store, in.view.Desired)
	if err != nil || len(rollbacks) == 0 {
		return nil, err
	}
	candidate, err := in.trial.Again().WithLastValues(ctx, in.view)
	if err != nil {
		return nil, ctx.Err() // the promotion's own build reports it
	}
	for _, rollback := range rollbacks {
		units := history.Returning(ctx, in.files, rollback, in.view.State, candidate)
		units = slices.DeleteFunc(units, func(name string) bool { return in.units[name] == nil })
		if len(units) > 0 {
			found = append(found, comeback{rollback: rollback, units: units, candidate: candidate})
		}
	}
	return found, nil
}

func (in *incoming) warnOfReturning(ctx context.Context) (notes []report.Note, err error) {
	comebacks, err := in.findComebacks(ctx)
	var named []string
	for _, c := range comebacks {
		units := slices.DeleteFunc(c.units, func(name string) bool { return slices.Contains(named, name) })
		if len(units) == 0 {
			continue
		}
		named = append(named, units...)
		notes = append(notes, report.Notef("RETURNS", "%s: this brings back %s", wording.Some(units, 10), c.describe(in.view.Environment)))
	}
	return notes, err
}

// returning returns an obstacle if a service would get a release that was rolled back, and nothing that could be its fix. While the
// hold lasts, that is the obstacle instead.
func (r *readiness) returning(ctx context.Context, service selection.Service) (selection.Obstacle, error) {
	frozen := func(name string) bool { return r.view.Origins().Hold(name).Frozen() }
	for _, c := range r.comebacks {
		units := slices.DeleteFunc(slices.Clone(c.units), func(name string) bool { return !slices.Contains(service.Units, name) })
		if len(units) == 0 || slices.ContainsFunc(units, frozen) {
			continue
		}
		fixed, err := r.bringsMore(ctx, service, c)
		if err != nil {
			return selection.Obstacle{}, err
		}
		if !fixed {
			return selection.Obstacle{Cause: selection.Returns, Reason: "it would get " + c.describe(r.view.Environment) + override}, nil
		}
	}
	return selection.Obstacle{}, nil
}

// bringsMore reports whether a service would get files, builds or promoted values that it has neither now nor in the withdrawn release.
func (r *readiness) bringsMore(ctx context.Context, service selection.Service, c comeback) (bool, error) {
	withdrawn, err := r.tracer.Stage(r.view.Environment, c.rollback.Before)
	if err != nil {
		return false, err
	}
	for _, name := range service.Units {
		d, next := r.units[name], c.candidate.Unit(name)
		if d == nil {
			continue
		}
		if next != nil && getsSharedBuild(d, next, withdrawn, r.ours) {
			return true, nil
		}
		offer := promotion.Offer{Unit: name, Reads: r.promotedReads(name), From: r.trial.Builder.Promoting.From}
		if d.Unit.Source() != nil {
			revision := cmp.Or(r.release.Units[name].Revision, d.SourceRevision(), r.revision)
			offer.Inputs = inputs.OfAuthored(r.view.Environment, d.Unit).At(revision)
		}
		if more, err := r.tracer.Exceeds(ctx, r.files, offer, withdrawn, r.ours); more || err != nil {
			return more, err
		}
	}
	return false, nil
}

// getsSharedBuild reports whether the next document of a Unit has an Artifact of another environment that it has in none of some Stages.
func getsSharedBuild(d *desired.Declaration, next *resource.Unit, stages ...*promotion.Stage) bool {
	var builds references.Record
	for _, ref := range d.References() {
		if ref.Kind == expression.FromArtifact && resource.IsExternal(ref.Unit) {
			builds = append(builds, ref)
		}
	}
	return len(builds) > 0 && !slices.ContainsFunc(stages, func(s *promotion.Stage) bool {
		u := s.State.Unit(d.Name())
		return u != nil && builds.SameValues(u.Spec, next.Spec)
	})
}
