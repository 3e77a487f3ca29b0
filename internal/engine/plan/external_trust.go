package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The plan of a producer in another environment does not always predict what its readers get. The change may not be deployed, or the
// reader's job may plan it with another account than the job that deploys it. The methods in this file are those of the nested plan.

// stoppedProducers returns those of some Units whose changes wait behind a hold or a blocked plan, also that of one of their own producers.
// It leaves out the Units that the pull request reaches, because only its plan reviews their effect on the readers.
func (p *planning) stoppedProducers(ctx context.Context, units []string) ([]string, error) {
	stoppage, _ := p.applier.Stoppage(ctx, p.view) // that environment's own plan reports an error
	isStopped := func(name string) bool {
		attempt, _ := p.view.State.Attempt(name) // the Unit's status reports an invalid one
		return stoppage.Stops(name) || (attempt != nil && attempt.Blocked != nil)
	}
	stopped := slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		return !slices.ContainsFunc(withProducers(p.units(), name), isStopped)
	})
	if len(stopped) == 0 {
		return nil, nil
	}
	if unmerged, err := p.isUnmerged(ctx); err != nil || !unmerged {
		return stopped, err
	}
	edited, err := p.pullRequestEdits(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(stopped, p.newReach(ctx, edited).includes), nil
}

// jobDependence returns a function that lists the planned outputs of a Unit that depend on this job's account or variables. It plans each
// deployed version at most once.
func (p *planning) jobDependence(ctx context.Context) func(unit string) []string {
	known := map[string][]string{}
	return func(name string) []string {
		if _, asked := known[name]; !asked {
			known[name] = p.changedByDeployedVersion(ctx, name)
		}
		return known[name]
	}
}

// predictsNothing reports whether all changed and new outputs of a planned Unit depend on the job, or an output of one of its producers does.
func (p *planning) predictsNothing(unit string, ofJob func(string) []string) bool {
	return p.known.plans[unit] != nil && slices.ContainsFunc(withProducers(p.units(), unit), func(name string) bool {
		outputs := ofJob(name)
		return len(outputs) > 0 && (name != unit || p.known.changesOnly(name, outputs))
	})
}

// changesOnly reports whether the plan of a deployed Unit keeps all outputs but the given ones, and adds none.
func (k *forecast) changesOnly(unit string, outputs []string) bool {
	recorded := k.plans[unit].receipt.Result.Get("outputs")
	return !slices.ContainsFunc(k.predictions[unit].result.Get("outputs").Fields(), func(f document.Field) bool {
		return !slices.Contains(outputs, f.Key) && !document.Equal(recorded.Get(f.Key), f.Value)
	})
}

// keepDeployed gives some outputs of a planned Unit their recorded values. Its planned state cannot be corrected, so it is dropped.
func (k *forecast) keepDeployed(unit string, outputs []string) {
	if len(outputs) == 0 {
		return
	}
	plan, next := k.plans[unit], k.predictions[unit]
	planned := next.result.Get("outputs")
	for _, name := range outputs {
		planned = planned.With(name, plan.receipt.Result.Path("outputs", name))
	}
	plan.inexact = "some of its outputs depend on the job"
	k.predictions[unit] = prediction{result: next.result.With("outputs", planned), guessed: next.guessed}
}

// changedByDeployedVersion returns the observed outputs that both the plan of a Unit and a plan of its deployed version change. The commit
// is not the cause of those changes.
func (p *planning) changedByDeployedVersion(ctx context.Context, name string) []string {
	plan := p.known.plans[name]
	if plan == nil || plan.result.Outcome != report.Planned || plan.receipt == nil {
		return nil
	}
	if !p.known.drivers.Capabilities(plan.unit.Kind).ProposesChanges { // every plan of a script may leave its outputs unknown
		return nil
	}
	if slices.ContainsFunc(withProducers(p.units(), name), p.isHalfDeployed) { // the deployed version may then change outputs in every job
		return nil
	}
	recorded := plan.receipt.Result.Get("outputs")
	changed := changedOutputs(recorded, p.known.predictions[name].result.Get("outputs"))
	if len(changed) == 0 {
		return nil
	}
	t, err := p.op.Runner.NewTask(ctx, p.view.WithState(p.known.next), report.Plan, name)
	if err != nil {
		return nil // the first plan has read the same records
	}
	t, found := p.session.AsDeployed(ctx, t)
	if !found {
		return nil
	}
	t.Reason = reason.Text("its deployed version, to compare the outputs")
	deployed := p.session.Run(ctx, t).Plan
	again := changedOutputs(recorded, deployed.Outputs) // a failed plan has none
	return slices.DeleteFunc(changed, func(output string) bool {
		// An output that becomes unknown in a plan with no lasting change, such as timestamp() or the ID of a build, does so in every job.
		isVolatile := deployed.Recurring && len(expression.Placeholders(deployed.Outputs.Get(output))) > 0
		return isVolatile || !slices.Contains(again, output)
	})
}

// isHalfDeployed reports whether a failed deployment may have changed a Unit, or its producers may have been deployed without it.
func (p *planning) isHalfDeployed(name string) bool {
	attempt, _ := p.view.State.Attempt(name) // that environment's own plan reports invalid records
	receipt, _ := p.view.State.Receipt(name)
	status, _ := p.view.State.Status(name)
	mayLag := receipt != nil && status.Condition != observed.Clean && len(withProducers(p.units(), name)) > 1
	return attempt.Invalidates() || mayLag
}

// changedOutputs returns the names of the recorded outputs for which a plan has another value, or an unknown one.
func changedOutputs(recorded, planned *document.Node) (names []string) {
	for _, f := range planned.Fields() {
		if recorded.Has(f.Key) && !document.Equal(recorded.Get(f.Key), f.Value) {
			names = append(names, f.Key)
		}
	}
	return names
}
