package converge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// Predict returns the Effects of a converge. It takes the converge's own steps up to its question, so it starts no driver and writes
// nothing. A guard's refusal is returned as Declined. after, if set, replaces the present branches for a request without documents.
func (op *Operation) Predict(ctx context.Context, r Request, after *environment.View) (operation.Outcome, error) {
	scope, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return operation.Outcome{}, err
	}
	if r, err = op.withRequested(ctx, r); err != nil {
		return operation.Outcome{}, err
	}
	src := &source{apply: op.Apply.Quiet(), gate: op.Gate, request: r, view: after}
	if err := src.open(ctx, op, scope); err != nil {
		return operation.Outcome{}, err
	}
	p := prediction{op: op, source: src, run: operation.NewRun(report.OpConverge, src.view), effects: map[string]report.Effect{}}
	err = p.fill(ctx)
	p.run.AwaitsPromotion = src.awaitsPromotion
	outcome := operation.Outcome{Run: p.run, Effects: &report.Effects{}}
	switch {
	case apply.IsRefusal(err):
		outcome.Declined, outcome.OnHold = err, apply.Declined(err) == report.RunHeld
		outcome.Run.Problems = append(outcome.Run.Problems, src.apply.Report.Refusal(report.Warning, "STALE", err))
		return outcome, nil
	case err != nil:
		return operation.Outcome{}, err
	case src.held != nil:
		outcome.Declined, outcome.OnHold = src.held, true
	}
	outcome.EffectIDs = p.ids
	outcome.Effects.Units = slices.SortedFunc(maps.Values(p.effects), func(a, b report.Effect) int { return strings.Compare(a.Unit, b.Unit) })
	return outcome, nil
}

// A prediction is one Predict in progress.
type prediction struct {
	op     *Operation
	source *source
	run    report.Run
	// effects has the first effect that was found for each Unit.
	effects map[string]report.Effect
	ids     []operation.EffectID
}

func (p *prediction) fill(ctx context.Context) error {
	src := p.source
	if err := src.chooseMode(ctx); err != nil {
		return err
	}
	if err := src.apply.Publisher.CheckMerged(ctx, src.view); err != nil {
		return err
	}
	if err := p.addPreview(ctx); err != nil {
		return err
	}
	if src.afterChain != nil { // see source.propose
		src.use(src.afterChain)
		if err := p.addPreview(ctx); err != nil {
			return err
		}
	}
	src.report(&p.run)
	if src.mode != documents {
		p.run.SourceRevision = ""
	}
	return nil
}

// addPreview adds the effects of the source's present mode.
func (p *prediction) addPreview(ctx context.Context) error {
	src := p.source
	next, err := src.preview(ctx)
	if err != nil || (next.built == nil && src.view.Desired.Revision() == "") {
		return err
	}
	if err := src.checkSelection(next.next.State); err != nil {
		return err
	}
	acts, err := next.actions(nil, p.op.Runner.Drivers)
	if err != nil {
		return err
	}
	units, err := p.results(next)
	if err != nil {
		return err
	}
	p.run.WouldPublish = p.run.WouldPublish || len(next.publishNow) > 0
	if err := p.addPrunings(ctx, next); err != nil {
		return err
	}
	if src.proposes() && src.view.Desired.Revision() == "" { // nothing runs before the first merge
		acts = nil
	}
	byUnit := map[string][]report.PlannedAction{}
	for _, act := range acts {
		byUnit[act.On] = append(byUnit[act.On], act)
	}
	namer := p.op.Timeline.NewNamer(src.view.Scope)
	explainer := p.op.Forecast.NewExplainer(src.view, next.candidate, next.next.State)
	var added []report.Effect
	for _, u := range units {
		effect, affected := p.effectOn(next, u, byUnit)
		if _, listed := p.effects[u.Unit]; listed || !affected {
			continue
		}
		// A reason or an error may quote a recorded output.
		p.op.Runner.Secrets.RedactRecorded(ctx, src.view.State, append(next.next.Producers(u.Unit), u.Unit)...)
		if effect.Action == report.EffectDeploy || effect.Action == report.EffectDeployWhenReady {
			effect.Reason = explainer.Explain(ctx, u.Unit, effect.Reason)
			effect.Release = next.releaseOf(ctx, namer, u.Unit)
		}
		p.effects[u.Unit] = effect
		added = append(added, effect)
	}
	if src.request.IdentifiesEffects {
		p.ids = append(p.ids, src.identify(ctx, added)...)
	}
	return nil
}

// addPrunings adds the approval codes that the first publication needs.
func (p *prediction) addPrunings(ctx context.Context, next preview) error {
	if next.built == nil {
		return nil
	}
	prunings, err := p.source.applier.Prunings(ctx, next.view, next.built)
	p.run.Approvals = append(p.run.Approvals, prunings.Codes()...)
	return err
}

// results returns the state of each covered Unit at the start of its drivers, with the errors of its document.
func (p *prediction) results(next preview) (units []report.UnitResult, err error) {
	a := p.source.applier
	covered := slices.Concat(next.next.Covered(), pendingDeletions(next.next))
	slices.Sort(covered)
	covered = slices.Compact(covered)
	if next.built == nil {
		return unitresult.Of(next.next.State, covered)
	}
	if units, err = a.Results(next.view.WithState(next.next.State), next.built); err != nil {
		return nil, err
	}
	a.Expansion().Cycles(next.view, covered).Fail(units, next.built)
	return slices.DeleteFunc(units, func(u report.UnitResult) bool {
		_, found := slices.BinarySearch(covered, u.Unit)
		return !found
	}), nil
}

// effectOn returns the effect of a preview on a Unit, if it has one. acts has the preview's actions by Unit, with a teardown first.
func (p *prediction) effectOn(next preview, u report.UnitResult, acts map[string][]report.PlannedAction) (report.Effect, bool) {
	e := report.Effect{Unit: u.Unit, Document: u.Document, DocumentLine: u.DocumentLine, SourceDir: u.SourceDir}
	own, state := acts[u.Unit], next.next.State
	d, _ := next.built.Decision(u.Unit)
	lacksDocument := state.Unit(u.Unit) == nil || state.Blocks[u.Unit] != ""
	getsDocument := lacksDocument && len(own) > 0 && d.Declaration != nil // once its producers have run
	switch {
	case len(own) > 0 && own[0].Verb == report.WillDestroy:
		current := cmp.Or(next.view.State.Unit(u.Unit), state.Unit(u.Unit))
		e.Action, e.Reason = report.EffectTearDown, own[0].Reason
		e.Retention = p.op.Runner.Drivers.Retention(current.Kind, current.Spec)
		e.Recreated = len(own) > 1 || slices.Contains(next.blocking, u.Unit)
	case u.Is(report.Failed):
		e.Action, e.Reason = report.EffectFail, reason.Text(u.Err)
	case len(own) > 0 && p.op.Runner.SkipsRollback(next.view, u.Unit):
		e = e.Skipped()
	case len(own) > 0 && own[0].Verb == report.WillApply:
		e.Action, e.Reason = report.EffectDeploy, own[0].Reason
	case p.source.proposes() && (d.Changed || getsDocument):
		e.Action, e.Reason = report.EffectPropose, d.Causes.Reason().Or(u.Reason)
	case len(own) == 0 && next.verdicts[u.Unit] == startpolicy.Failed:
		e.Action, e.Reason = report.EffectFail, reason.FailedEarlier.List()
	case getsDocument:
		e.Action, e.Reason = report.EffectDeployWhenReady, own[0].Reason
	case len(own) == 0 && lacksDocument && followsDelivery(state.Unit(u.Unit), d, acts):
		e.Action, e.Reason = report.EffectDeployWhenReady, u.Reason
	case len(own) > 0 && !lacksDocument:
		e.Action, e.Reason = report.EffectDeployIfChanged, followReason(state.Unit(u.Unit), acts)
	case marked(state.Unit(u.Unit)):
		e.Action, e.Reason = report.EffectTearDownLater, finalizer.Pending(state, state.Unit(u.Unit), finalizer.Blockers(state, u.Unit))
	case d.Changed && u.State == report.Materialized: // its publication is its deployment
		e.Action, e.Reason = report.EffectDeploy, d.Causes.Reason()
	}
	return e, e.Action != ""
}

// followsDelivery reports whether external manifests wait for a Unit that the run deploys. That need not be their own producer, if they give
// an object to another Unit. u may be nil.
func followsDelivery(u *observed.Unit, d desired.Decision, acts map[string][]report.PlannedAction) bool {
	if u == nil || !u.DeliveredExternally() {
		return false
	}
	return len(d.Waits) > 0 && len(acts[d.Waits[0].Producer]) > 0
}

// followReason says why a Unit with a current document may run after one of its producers.
func followReason(u *observed.Unit, acts map[string][]report.PlannedAction) reason.List {
	for _, tested := range u.RerunAfter() {
		if len(acts[tested]) > 0 {
			return reason.RerunsAfter.About(tested)
		}
	}
	return reason.MayFollow.List()
}

// releaseOf names the release that a Unit gets. A waiting Unit may wait for its image, so it is named only by new files.
func (p preview) releaseOf(ctx context.Context, namer *releasenotes.Namer, name string) report.ReleaseName {
	u := p.next.State.Unit(name)
	if u != nil && p.next.State.Blocks[name] == "" {
		return namer.Name(ctx, history.VersionOf(u.Unit))
	}
	d, _ := p.candidate.Decision(name)
	getsFiles := d.Declaration != nil && d.Source != nil && (u == nil || u.SourceRevision() != d.Source.Revision)
	if !getsFiles {
		return report.ReleaseName{}
	}
	authored := d.Declaration.Unit
	return namer.Name(ctx, history.Version{Kind: authored.Kind, Source: d.Source, Spec: authored.Spec}).Commit()
}

// identify returns the IDs of the effects that the source's present mode has.
func (s *source) identify(ctx context.Context, effects []report.Effect) (ids []operation.EffectID) {
	var trial *desired.Candidate
	if !s.ended() && len(effects) > 0 {
		trial, _ = s.applier.ReleasedWithLastValues(ctx, s.view) // without it, waiting Units count as unknown
	}
	past := history.New(s.apply.Environments.Store, s.view.State, observed.NewCache())
	for _, e := range effects {
		if e.Action.Destroys() {
			onlyWaits := e.Action == report.EffectTearDownLater && marked(s.view.State.Unit(e.Unit))
			ids = append(ids, operation.DesiredID(s.view, e.Action, e.Unit).AsRoutine(onlyWaits))
		}
		if !e.Action.Destroys() || e.Recreated {
			ids = append(ids, s.identifyDeployment(ctx, past, trial, e)...)
		}
	}
	return ids
}

// identifyDeployment returns one ID for the publication of a Unit's next version, and one for its run. A job that runs again after a failure
// has only the second.
func (s *source) identifyDeployment(ctx context.Context, past *history.History, trial *desired.Candidate, e report.Effect) []operation.EffectID {
	next, read := history.Next(s.view, trial, e.Unit)
	if next.Spec == nil || e.Action == report.EffectFail {
		return []operation.EffectID{operation.NewEffectID(report.EffectDeploy, e.Unit).AsRoutine(e.Action == report.EffectFail)}
	}
	result := next.Digest(read)
	return []operation.EffectID{
		operation.ChangeID(e.Unit, past.Current(e.Unit), next, read),
		operation.NewEffectID(report.EffectDeploy, e.Unit, result).AsRoutine(past.Running(ctx, e.Unit).Digest(read) == result),
	}
}
