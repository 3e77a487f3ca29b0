package forecast

import (
	"context"
	"maps"
	"reflect"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Draft has the edits that a commit makes to documents which wait for a promotion. Their candidate is built, and no Unit is planned yet.
type Draft struct {
	Build
	Commit edits.Set
	// Err is the error of the candidate, or nil. A Draft that has one cannot be planned.
	Err error

	main, next *planning
}

// NextPromotion returns the Draft of the authored documents of a promoted environment. It returns nil if the commit edits no selected Unit.
func (f Forecast) NextPromotion(ctx context.Context, a *apply.Applier) (*Draft, error) {
	p := f.p
	r := Request{ApplyRequest: p.request.ApplyRequest, Units: p.request.Units, WithoutDependencies: p.request.WithoutDependencies,
		Stacks: p.request.Stacks, Static: p.request.Static, Unmerged: p.request.Unmerged, Trial: p.request.Trial}
	next := p.op.nested("next-promotion").newPlanning(p.withoutHolds(r, a))
	next.known.next = next.view.State
	commit, err := next.edits().Of(ctx, a, next.units().Known())
	if err != nil || !next.narrow(commit.Own()) {
		return nil, err
	}
	if err := next.openSession(ctx); err != nil {
		return nil, err
	}
	buildErr := next.rebuild(ctx)
	return &Draft{Build: next.build(next.known.candidate), Commit: commit, Err: buildErr, main: p, next: next}, nil
}

// Plan plans the edited Units and their consumers, and returns the results that change something.
func (d *Draft) Plan(ctx context.Context) ([]report.UnitResult, error) {
	edited := d.Commit.Own()
	// Drop the edits that give the same document as the main plan does: a promotion would change nothing there.
	maps.DeleteFunc(edited, func(name string, _ bool) bool { return d.next.known.sameAs(&d.main.initial, name) })
	if !d.next.narrow(edited) {
		return nil, nil
	}
	d.main.op.Report.Emit(report.Notef("NEXT", "planning %s to %s", report.NextChanges(d.main.request.Trial), d.View.Environment))
	return d.next.planChangesOf(ctx, edited)
}

// sameAs reports whether a Unit is the same in two forecasts: it gets the same desired document, or it waits in both with
// the same source and authored spec.
func (k *knowledge) sameAs(other *knowledge, name string) bool {
	a, _ := k.candidate.Decision(name)
	b, _ := other.candidate.Decision(name)
	if len(a.Waits) > 0 || a.Err != nil { // there is no new desired document, so compare the sources and the authored specs
		if len(a.Waits) == 0 || len(b.Waits) == 0 || !reflect.DeepEqual(a.Source, b.Source) {
			return false
		}
		if a.Declaration.Unit == nil || b.Declaration.Unit == nil {
			return false
		}
		return document.Equal(a.Declaration.Unit.Spec.Without("source"), b.Declaration.Unit.Spec.Without("source"))
	}
	ours, theirs := k.next.Unit(name), other.next.Unit(name)
	if ours == nil || theirs == nil {
		return ours == theirs
	}
	return ours.Blob == theirs.Blob
}
