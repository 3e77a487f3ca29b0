package forecast

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// followStartRules makes a plan of all documents ask the rules of the converge that it predicts. For a pull request, that is a push.
func (p *planning) followStartRules(ctx context.Context) {
	byName := p.units().ByName()
	r := startpolicy.Request{Trigger: startpolicy.Command, Selects: byName, ByName: byName, Documents: p.applier.Documents(), Whole: true}
	if p.request.Unmerged {
		r.Trigger = startpolicy.Routine
	}
	p.startRules = startpolicy.New(ctx, p.op.Runner, p.view, r)
}

// verdict says whether the predicted converge starts a Unit.
func (p *planning) verdict(ctx context.Context, name string) startpolicy.Decision {
	if p.startRules == nil {
		return startpolicy.Start
	}
	verdict, _ := p.startRules.Decide(ctx, p.view.WithState(p.known.next), name, false) // a Unit that may start is planned
	return verdict
}

// reportFailures marks the Units that the merge does not deploy because of an earlier failure, and warns of each such failure. They keep
// their plans, which a manual run would deploy. It also warns of each such failure that the merge can repeat.
func (p *planning) reportFailures(ctx context.Context, run *report.Run) {
	stoppedBy, stopped := p.stoppedByFailures(ctx), map[string][]string{}
	for _, r := range run.Units {
		if failed := stoppedBy[r.Unit]; failed != "" && !r.Is(report.Unchanged) && !r.Teardown() {
			r.Forecast.StoppedBy = failed
			stopped[failed] = append(stopped[failed], r.Unit)
		}
		if stoppedBy[r.Unit] == "" && p.mayRepeatFailure(ctx, r) {
			e := report.Explain("the last deployment of `%s` has failed, and the merge can repeat it, because it changes a dependency", r.Unit).
				Advising("to prevent that, first fix `%s` or roll it back", r.Unit)
			run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, e.Note("RETRY")))
		}
	}
	for _, failed := range slices.Sorted(maps.Keys(stopped)) {
		e := report.Explain("the merge does not deploy %s, and its job fails, because the last deployment of `%s` has failed",
			report.Names(stopped[failed]), failed).Advising("fix it, roll it back, or start a manual run")
		run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, e.Note("SKIP")))
	}
}

// reportFrozen marks the Units that the merge does not deploy because a manual hold stops a published change. They keep their plans too.
func (p *planning) reportFrozen(ctx context.Context, run *report.Run) {
	if p.startRules == nil {
		return
	}
	frozen := slices.DeleteFunc(p.view.Origins().Frozen(), func(name string) bool {
		verdict, _ := p.startRules.Decide(ctx, p.view, name, false) // the Unit's status reports an invalid record
		return verdict != startpolicy.Frozen
	})
	if len(frozen) == 0 {
		return
	}
	stopped := p.units().Schedule().Behind(func(name string) bool { return slices.Contains(frozen, name) })
	for _, r := range run.Units {
		if stopped[r.Unit] != "" && r.Forecast != nil && !r.Is(report.Unchanged) && !r.Teardown() {
			r.Forecast.Held = true
		}
	}
}

// mayRepeatFailure reports whether a Unit that the merge starts has a failed release which waits for a person, and gets no edit of its own.
// Only the change of a producer ends such a wait.
func (p *planning) mayRepeatFailure(ctx context.Context, r report.UnitResult) bool {
	if p.startRules == nil || r.Teardown() || r.Held() {
		return false
	}
	if next := p.verdict(ctx, r.Unit); next != startpolicy.Start {
		return next == startpolicy.Failed
	}
	// The verdict is also Start if the Unit awaits or gets new values.
	d := p.known.decision(r.Unit)
	isOwnEdit := func(cause reason.Reason) bool { return !reason.List{cause}.Has(reason.NewResults, reason.NewArtifacts) }
	if d == nil || slices.ContainsFunc(d.Causes, isOwnEdit) {
		return false
	}
	present, _ := p.startRules.Decide(ctx, p.view, r.Unit, false) // the Unit's status reports an invalid record
	return present == startpolicy.Failed
}

// stoppedByFailures maps the Units whose failure the converge does not repeat, and their transitive consumers, to the Unit that has failed.
// The verdict on a Unit holds only if none of its producers changes first.
func (p *planning) stoppedByFailures(ctx context.Context) map[string]string {
	units, stoppedBy := p.units(), map[string]string{}
	for _, name := range units.Schedule().Order() {
		producers := units.Producers(name)
		i := slices.IndexFunc(producers, func(producer string) bool { return stoppedBy[producer] != "" })
		switch {
		case i >= 0 && !p.view.Origins().Hold(name).Restored():
			stoppedBy[name] = stoppedBy[producers[i]]
		case p.verdict(ctx, name) != startpolicy.Failed:
		case !slices.ContainsFunc(slices.Concat(producers, p.known.externalProducers(name)), p.known.mayChange):
			stoppedBy[name] = name
		}
	}
	return stoppedBy
}
