package forecast

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit can read outputs of a Unit in another environment: for example, app in prod reads network in shared. A commit that
// changes network then changes app too. So a plan of prod starts with a nested plan of network. Only its outputs
// are used here; its changes are reviewed and reported in the plan of shared. If only documents are compared, so are those of network.
// All its outputs are then unknown.

// An externalProducer is a Unit of another environment that the planned commit would deploy.
type externalProducer struct {
	// planned is false if the Unit was not planned and its last recorded values are used instead.
	planned bool
	// inexact is set if its apply may change outputs that its plan does not show.
	inexact bool
	// provisional is that of driver.Upstream, for the Unit and its own producers.
	provisional bool
	// stopped is set if it is not planned because it is blocked or on hold.
	stopped bool
}

// planExternal predicts the outputs of producers in other environments. It precedes the first candidate, whose documents may read
// outputs that do not exist yet.
func (p *planning) planExternal(ctx context.Context) error {
	documents, err := p.applier.Expand(ctx, p.view)
	if err != nil {
		return err
	}
	set := p.units()
	set.State = p.view.State
	covered := set.Covered()
	read := map[string][]string{}   // the Units that any document reads, by environment
	needed := map[string][]string{} // those that the selected Units read
	producers := map[string][]string{}
	// Start with the desired Units: one that has no document in this run can still read from another environment.
	for _, name := range p.view.State.Names() {
		producers[name] = p.view.State.Unit(name).ExternalProducers()
	}
	for _, d := range documents.Declarations {
		if d.Unit != nil {
			producers[d.Name()] = desired.ExternalProducers(d.Unit)
		}
	}
	for name := range producers {
		_, selected := slices.BinarySearch(covered, name)
		for _, producer := range producers[name] {
			env, unit := resource.SplitExternal(producer)
			read[env] = append(read[env], unit)
			if selected {
				needed[env] = append(needed[env], unit)
			}
		}
	}
	for _, env := range slices.Sorted(maps.Keys(read)) {
		if err := p.planEnvironment(ctx, env, lists.Union(read[env]), lists.Union(needed[env])); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// planEnvironment predicts the outputs of producers in another environment. read lists those that any document reads, and
// needed those that the selected Units read. Only needed is planned. A producer that changes but gets no plan is given its
// last recorded values.
func (p *planning) planEnvironment(ctx context.Context, env string, read, needed []string) error {
	all := read
	if len(p.callers) > 0 {
		read = needed // environments may read each other, so a nested plan follows only its own dependencies
	}
	key := resource.ExternalName(env, strings.Join(read, " "))
	if inProgress := slices.Contains(p.callers, key); len(read) == 0 || inProgress {
		p.leaveUnplanned(env, all...)
		return nil
	}
	nested, err := p.openNested(ctx, env, read, key)
	if nested == nil || err != nil {
		return ctx.Err() // that environment's own plan reports errors in its documents
	}
	if nested.planOnly(ctx, needed) != nil {
		p.leaveUnplanned(env, all...)
	} else if err := p.adoptAll(ctx, nested, all, needed); err != nil {
		return err
	}
	return p.noteImpacts(ctx, nested, needed)
}

// planOnly plans some of the Units for which the first candidate was built, and their producers.
func (p *planning) planOnly(ctx context.Context, units []string) error {
	if p.request.Units = units; len(units) == 0 {
		return nil
	}
	return p.planUnits(ctx)
}

// adoptAll predicts the outputs of some Units from a finished nested plan. needed are those that it was asked to plan.
func (p *planning) adoptAll(ctx context.Context, nested *planning, units, needed []string) error {
	stopped, err := nested.stoppedProducers(ctx, units)
	if err != nil {
		return err
	}
	env := nested.scope.Environment
	for _, unit := range units {
		switch {
		case slices.Contains(stopped, unit):
			// The readers of a clean Unit need no prediction. Those of any other would wait for its Receipt.
			if status, err := nested.view.State.Status(unit); err != nil || status.Condition != observed.Clean {
				p.known.predictions[resource.ExternalName(env, unit)] = prediction{result: document.NewMap(), external: &externalProducer{stopped: true}}
			}
		case p.adopt(nested, unit):
		case nested.known.leavesUnplanned(unit, slices.Contains(needed, unit)):
			p.leaveUnplanned(env, unit)
		}
	}
	return nil
}

// stoppedProducers returns those of some Units whose changes wait behind a hold or a blocked plan, also that of one of their own producers.
// It leaves out the Units that the pull request reaches, because only its plan reviews their effect on the readers.
func (p *planning) stoppedProducers(ctx context.Context, units []string) ([]string, error) {
	holdEffect, _ := p.applier.HoldEffect(ctx, p.view) // that environment's own plan reports an error
	isStopped := func(name string) bool {
		attempt, _ := p.view.State.Attempt(name) // the Unit's status reports an invalid one
		return holdEffect.Stops(name) || (attempt != nil && attempt.Blocked != nil)
	}
	stopped := slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		return !slices.ContainsFunc(withProducers(p.units(), name), isStopped)
	})
	if len(stopped) == 0 {
		return nil, nil
	}
	if unmerged, err := p.edits().IsUnmerged(ctx, p.applier); err != nil || !unmerged {
		return stopped, err
	}
	edited, err := p.pullRequestEdits(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(stopped, p.newReach(ctx, edited).Includes), nil
}

// leaveUnplanned records that Units of another environment may change, and have no plan. Their readers wait for the second round, and
// then get their last values.
func (p *planning) leaveUnplanned(env string, units ...string) {
	for _, unit := range units {
		p.known.predictions[resource.ExternalName(env, unit)] = prediction{result: document.NewMap(), external: &externalProducer{}}
	}
}

// openNested builds the first candidate of another environment from the planned commit. It returns nil if there is none.
func (p *planning) openNested(ctx context.Context, env string, units []string, key string) (*planning, error) {
	r := Request{Units: units, Static: p.request.Static, Unmerged: p.request.Unmerged, Base: p.request.Base, MayBeBehind: p.request.MayBeBehind, ApplyRequest: apply.Request{
		Target:   p.request.In(env),
		Authored: true, Default: true, SourceRevision: p.request.SourceRevision, Dry: true, Untrusted: p.request.Untrusted}}
	scope, err := p.op.Environments.Open(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	a, view, err := p.op.read(ctx, scope, r)
	if a == nil || err != nil {
		return nil, err
	}
	nested := p.op.nested(env).newPlanning(Input{Request: r, View: view, Applier: a})
	nested.callers = append(slices.Clone(p.callers), key)
	if err := nested.openSession(ctx); err != nil {
		return nil, err
	}
	return nested, nested.rebuild(ctx)
}

// nested returns a copy of the Operation for a plan inside another plan. It logs its Units under a prefix, and has its own
// runner, so that its plans do not enter the outer plan's record.
func (op *Operation) nested(prefix string) *Operation {
	nested := *op
	config := op.Runner.Config
	config.Emit = withExternalNames(prefix, config.Emit)
	config.Review = planreview.Policy{Mode: planreview.Warn} // records the plan after a lift, and applies no rule of the outer plan
	nested.Runner = runner.New(config, op.Runner.Secrets.Nested())
	nested.Report.Emit = withExternalNames(prefix, op.Report.Emit)
	return &nested
}

// adopt copies a Unit's planned outputs from a nested plan. It returns false if that has no successful plan for it.
func (p *planning) adopt(nested *planning, unit string) bool {
	plan := nested.known.plans[unit]
	if plan == nil || plan.result.Outcome != report.Planned {
		return false
	}
	name := resource.ExternalName(nested.scope.Environment, unit)
	p.known.plans[name] = plan
	inexact := slices.ContainsFunc(withProducers(nested.units(), unit), func(producer string) bool {
		plan := nested.known.plans[producer]
		return (plan != nil && plan.inexact != "") || nested.known.externalGap(producer) != ""
	})
	upstream := nested.known.upstream(nested.units(), unit)
	p.known.predictions[name] = prediction{result: cmp.Or(nested.known.predictions[unit].result, document.NewMap()),
		states: upstream.States, external: &externalProducer{planned: true, inexact: inexact, provisional: upstream.Provisional}}
	return true
}

// leavesUnplanned reports whether a converge may change a Unit, given that it has no successful plan. That is so if its plan
// failed, if it is recreated, if it waits for a value, or if it changes but was not selected for planning.
func (k *knowledge) leavesUnplanned(unit string, selected bool) bool {
	d := k.decision(unit)
	if k.plans[unit] != nil || k.recreated(unit) {
		return true
	}
	if d == nil {
		return false
	}
	return len(d.Waits) > 0 || (d.Changed && !selected)
}

// externalProducers returns the Units of other environments that a Unit reads, sorted.
func (k *knowledge) externalProducers(name string) (names []string) {
	if u := k.next.Unit(name); u != nil {
		names = u.ExternalProducers()
	}
	if d := k.decision(name); d != nil && d.Declaration != nil && d.Declaration.Unit != nil {
		return lists.Union(names, desired.ExternalProducers(d.Declaration.Unit)) // a dryFallback leaves no trace in the desired document
	}
	return names
}

// externalGap explains why a Unit may get other values from another environment than it was planned with, or returns "".
func (k *knowledge) externalGap(name string) string {
	for _, producer := range k.externalProducers(name) {
		switch next := k.predictions[producer]; {
		case next.unplanned() && next.external.stopped:
			return "it is planned with the deployed values of " + producer + ", whose change is blocked or on hold"
		case next.unplanned():
			return "it is planned with the deployed values of " + producer + ", which this commit changes but this job could not plan; " +
				"give the job read access to that Unit, or merge its change first"
		case next.external != nil && next.external.inexact:
			return "it reads " + producer + ", whose plan is incomplete"
		}
	}
	return ""
}

// withExternalNames wraps emit so that the driver runs of another environment are reported under their external names. It
// reports a failure as skipped, because a failure there does not fail this plan.
func withExternalNames(env string, emit func(report.Event)) func(report.Event) {
	name := func(unit string) string {
		if resource.IsExternal(unit) { // from a plan that is nested deeper
			return unit
		}
		return resource.ExternalName(env, unit)
	}
	return func(event report.Event) {
		switch e := event.(type) {
		case report.UnitStarted:
			e.Unit = name(e.Unit)
			event = e
		case report.UnitOutput:
			e.Unit = name(e.Unit)
			event = e
		case report.UnitFinished:
			if e.Result.Unit = name(e.Result.Unit); e.Result.Is(report.Failed) {
				e.Result = report.UnitResult{Unit: e.Result.Unit, Kind: e.Result.Kind, Outcome: report.Skipped, Reason: reason.Text(e.Result.Err)}
			}
			event = e
		}
		emit(event)
	}
}
