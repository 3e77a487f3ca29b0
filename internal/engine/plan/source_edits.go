package plan

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A commit also affects the next promotion through the documents of the source environment: it may change a value that a Unit takes from
// there, or add a setting that the Unit needs too. The source has not deployed the commit, so only documents are compared.

// addSourceEdits adds the Units whose promoted values the commit changes to the next promotion of a run, and warns of lacking settings.
// a has the environment's own documents at that commit.
func (p nextPromotion) addSourceEdits(ctx context.Context, a *apply.Applier, run *report.Run) {
	if last, _ := p.View.Promotions().Last(); last == nil { // the promotion reports an invalid record
		return
	}
	documents, from := a.Documents(), p.View.PromotionSource()
	f, _ := p.Edits.Fork(ctx, documents.Revision) // without a fork, each Unit is compared with the commit of its last promotion
	if f.Point == documents.Revision {
		f.Point = ""
	}
	reader := &sourceReader{p: p, revision: documents.Revision, compared: map[[2]string]*sourceEdits{}}
	own := promote.AuthoredSettings(ctx, p.op.Apply.Builder.Quiet(), a.Scope, documents)
	units := documents.Authored()
	var source promote.Settings
	var concerned []*desired.Declaration
	for _, name := range p.Units.Covered() {
		d, current := units[name], p.View.State.Unit(name)
		released, _ := p.View.Origins().Of(name)
		if d == nil || d.Unit == nil || current == nil {
			continue
		}
		s := reader.compare(ctx, from, cmp.Or(f.Point, released.Document))
		if s == nil {
			continue
		}
		reads := d.PromotedReads(func(name string) bool { return units[name] != nil })
		if why := s.promotedChanges(ctx, reads, current.Spec); len(why) > 0 {
			p.listPromoted(run, d, why)
		}
		source = s.settings
		addsKeys := len(difference.LackingKeys(s.baseSettings(d), source(d), own(d))) > 0
		if addsKeys || slices.Contains(report.UnitNames(run.NextPromotion), name) {
			concerned = append(concerned, d)
		}
	}
	slices.SortFunc(run.NextPromotion, func(a, b report.UnitResult) int { return cmp.Compare(a.Unit, b.Unit) })
	for _, note := range p.op.Promote.LackingSettings(ctx, p.View, from, documents.Revision, concerned, source, own) {
		warning := p.op.Report.Problem(report.Warning, note)
		warning.CommentIn = p.View.Environment
		run.Problems = append(run.Problems, warning)
	}
}

// listPromoted lists a Unit under the next promotion, with its new promoted values as the reason. If it has a plan there already, that
// becomes approximate, because it has used the present values.
func (p nextPromotion) listPromoted(run *report.Run, d *desired.Declaration, why reason.List) {
	name := d.Name()
	p.op.Report.Emit(report.Notef("NEXT", "the next promotion changes %s: %s", name, why))
	i := slices.IndexFunc(run.NextPromotion, func(u report.UnitResult) bool { return u.Unit == name })
	if i < 0 {
		isHeld := len(p.View.Origins().Freezing([]string{name})) > 0
		run.NextPromotion = append(run.NextPromotion, report.UnitResult{Unit: name, Kind: d.Kind(), Outcome: report.Planned, State: report.Ready,
			Reason: why, Forecast: &report.Forecast{Certainty: report.DocumentOnly, Changed: true, Held: isHeld}})
		return
	}
	u := &run.NextPromotion[i]
	u.Reason = why.And(u.Reason)
	if u.Outcome == report.Planned && !u.Unplanned() {
		u.Forecast.Certainty = report.Approximate
		e := report.Explain("the plan of `%s` has the present promoted values, so changes and replacements may be missing", name)
		run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, e.Note("APPROX")))
	}
}

// A sourceReader compares the documents of other environments at the planned revision with those of earlier commits.
type sourceReader struct {
	p        nextPromotion
	revision string
	// compared has the results of compare, by environment and base.
	compared map[[2]string]*sourceEdits
}

// sourceEdits are the documents of another environment at the planned commit, its head, and at the base.
type sourceEdits struct {
	reader                 *sourceReader
	view                   *environment.View
	head, base             *apply.Applier
	units, baseUnits       map[string]*desired.Declaration
	settings, baseSettings promote.Settings
	// edits caches edited.
	edits map[string]inputs.Edit
	// tracing has the values that are being traced.
	tracing map[desired.PromotedRead]bool
}

// compare returns the edits of an environment since a base. It returns nil if its documents cannot be read, which its own plan reports.
func (r *sourceReader) compare(ctx context.Context, env, base string) *sourceEdits {
	key := [2]string{env, base}
	if s, known := r.compared[key]; known || env == "" || base == "" {
		return s
	}
	r.compared[key] = nil
	head, view := r.read(ctx, env, r.revision, nil)
	if head == nil {
		return nil
	}
	before, _ := r.read(ctx, env, base, view)
	if before == nil {
		return nil
	}
	quiet := r.p.op.Apply.Builder.Quiet()
	r.compared[key] = &sourceEdits{reader: r, view: view, head: head, base: before,
		units: authoredUnits(head.Documents()), baseUnits: authoredUnits(before.Documents()),
		settings:     promote.AuthoredSettings(ctx, quiet, head.Scope, head.Documents()),
		baseSettings: promote.AuthoredSettings(ctx, quiet, before.Scope, before.Documents()), tracing: map[desired.PromotedRead]bool{}}
	return r.compared[key]
}

// read returns the expanded documents of an environment at a commit, or nil. It reads the environment's view unless one is given.
func (r *sourceReader) read(ctx context.Context, env, revision string, view *environment.View) (*apply.Applier, *environment.View) {
	op := r.p.op.Apply.Quiet()
	request := apply.Request{Target: r.p.request.In(env), Authored: true, SourceRevision: revision, NextPromotion: true, Deploys: true, Dry: true,
		Untrusted: r.p.request.Untrusted}
	request.Revision = revision
	scope, err := op.Environments.Open(ctx, request.Target)
	if err == nil && view == nil {
		view, err = op.Environments.Read(ctx, scope)
	}
	if err != nil {
		return nil, nil
	}
	documents, err := op.Builder.Read(ctx, scope, request)
	if err != nil {
		return nil, nil
	}
	a := op.New(scope, request, documents, apply.Purpose{})
	if _, err := a.Expand(ctx, view.WithHolds(nil)); err != nil {
		return nil, nil
	}
	return a, view
}

// authoredUnits returns the Units of some documents, without those that are given as desired Units.
func authoredUnits(documents *builder.Documents) map[string]*desired.Declaration {
	units := documents.Authored()
	maps.DeleteFunc(units, func(_ string, d *desired.Declaration) bool { return d.Unit == nil })
	return units
}

// source returns the edits of the environment from which this one is promoted, or nil.
func (s *sourceEdits) source(ctx context.Context) *sourceEdits {
	return s.reader.compare(ctx, s.view.PromotionSource(), s.base.Documents().Revision)
}

// edited returns the edit of each Unit. It compares their files, so it does that only on first use.
func (s *sourceEdits) edited(ctx context.Context) map[string]inputs.Edit {
	if s.edits == nil {
		s.edits = s.head.Expansion().Edited(ctx, s.base.Expansion())
	}
	return s.edits
}
