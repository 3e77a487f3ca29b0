package terraform

import (
	"context"
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// readRemotePlan builds a plan from the output of a remote run, the module's declarations and the current state.
func (pl *planner) readRemotePlan(ctx context.Context, output *planOutput) (*plan, error) {
	if !output.empty() || output.showsValues {
		pl.cli.maskStateSecrets(ctx)
	}
	if !output.remote || !output.empty() && !output.hasChanges {
		return nil, &driver.Error{Op: pl.cli.tool.Name + " plan", Detail: "the output of the remote run contains no plan",
			Fix: "inspect the run in HCP Terraform; nothing was applied"}
	}
	p := output.parsed
	p.origin = fromText
	p.found = p.found || output.refreshed || p.changes.Update+p.changes.Replace+p.changes.Destroy > 0
	for _, name := range pl.settings.Observe {
		if o, declared := pl.cli.module.Output(name); declared || !pl.cli.module.Complete {
			p.declared[name] = o.Secret
		}
	}
	return p, nil
}

// addUnchangedOutputs completes a remote plan with the current values of the observed outputs that it does not change.
func (ob *observer) addUnchangedOutputs(ctx context.Context, p *plan) {
	unchanged := func(name string) bool { return !slices.Contains(p.changes.OutputNames, name) }
	if p.origin != fromText || !slices.ContainsFunc(ob.names, unchanged) {
		return
	}
	current, _ := ob.outputs(ctx) // if they cannot be read they stay unknown, and the plans of consumers say so
	for name, o := range current {
		if unchanged(name) {
			p.outputs[name] = &tfjson.Change{Actions: tfjson.Actions{tfjson.ActionNoop}, AfterSensitive: o.sensitive}
			p.values[name] = o.value
		}
	}
}
