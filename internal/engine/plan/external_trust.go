package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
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

// jobDependence returns a function that reports whether the planned outputs of a Unit, or of one of its producers, depend on this job's
// account or variables. It plans each deployed version at most once.
func (p *planning) jobDependence(ctx context.Context) func(unit string) bool {
	known := map[string]bool{}
	dependsOnJob := func(name string) bool {
		if _, asked := known[name]; !asked {
			known[name] = p.deployedVersionChangesToo(ctx, name)
		}
		return known[name]
	}
	return func(unit string) bool {
		return p.known.plans[unit] != nil && slices.ContainsFunc(withProducers(p.units(), unit), dependsOnJob)
	}
}

// deployedVersionChangesToo reports whether the plan of a Unit changes an observed output that a plan of its deployed version changes too.
// The commit is then not the cause of that change.
func (p *planning) deployedVersionChangesToo(ctx context.Context, name string) bool {
	plan := p.known.plans[name]
	if plan == nil || plan.result.Outcome != report.Planned || plan.receipt == nil {
		return false
	}
	if !p.known.drivers.Capabilities(plan.unit.Kind).ProposesChanges { // every plan of a script may leave its outputs unknown
		return false
	}
	recorded := plan.receipt.Result.Get("outputs")
	changed := changedOutputs(recorded, p.known.predictions[name].result.Get("outputs"))
	if len(changed) == 0 {
		return false
	}
	t, err := p.op.Runner.NewTask(ctx, p.view.WithState(p.known.next), report.Plan, name)
	if err != nil {
		return false // the first plan has read the same records
	}
	t, found := p.session.AsDeployed(ctx, t)
	if !found {
		return false
	}
	t.Reason = reason.Text("its deployed version, to compare the outputs")
	again := changedOutputs(recorded, p.session.Run(ctx, t).Plan.Outputs) // a failed plan has none
	return slices.ContainsFunc(changed, func(output string) bool { return slices.Contains(again, output) })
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
