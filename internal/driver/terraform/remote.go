package terraform

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// readRemotePlan builds the Plan of a run on HCP Terraform for which there is no JSON plan. It takes the changes from the text that the
// run printed, and the names and sensitivity of the outputs from the module's source.
func (pl *planner) readRemotePlan(ctx context.Context, output *plans.Output) (*plans.Plan, error) {
	if !output.Empty() || output.ShowsValues {
		pl.cli.maskStateSecrets(ctx)
	}
	if !output.Remote || (!output.Empty() && !output.HasChanges) {
		return nil, &driver.Error{Op: pl.cli.tool.Name + " plan", Detail: "the output of the remote run contains no plan",
			Fix: "inspect the run in HCP Terraform; nothing was applied"}
	}
	p := output.Parsed
	p.Origin = plans.FromText
	p.Found = output.FoundResources()
	for _, name := range pl.settings.Observe {
		if o, declared := pl.cli.module.Output(name); declared || !pl.cli.module.Complete {
			p.Declared[name] = o.Secret
		}
	}
	return p, nil
}

// addUnchangedOutputs completes a remote plan with the current values of the observed outputs that it does not change.
func (ob *observer) addUnchangedOutputs(ctx context.Context, p *plans.Plan) {
	unchanged := func(name string) bool { return !slices.Contains(p.Changes.OutputNames, name) }
	if p.Origin != plans.FromText || !slices.ContainsFunc(ob.names, unchanged) {
		return
	}
	current, _ := ob.outputs(ctx) // if they cannot be read they stay unknown, and the plans of consumers say so
	for name, o := range current {
		if unchanged(name) {
			p.KeepOutput(name, o.value, o.sensitive)
		}
	}
}
