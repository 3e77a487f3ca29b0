package terraform

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A plan is an inspected plan. Only changes and text may be shown: the rest holds sensitive values.
type plan struct {
	changes driver.Changes
	text    string
	origin  planOrigin
	// saved reports that the session's plan file holds this plan.
	saved bool
	// destroy reports a plan for a teardown.
	destroy bool
	// partial names the reason why the plan does not cover the whole configuration, or is "".
	partial string
	// settled reports that an apply would change neither the infrastructure nor the state.
	settled bool
	// found reports that resources exist already, in the state or as imports, and remains that some exist after the apply.
	found, remains bool

	// resources and outputChanges hold every change with its values, if detailed is set.
	resources     []changeset.Resource
	outputChanges map[string]*document.Node
	detailed      bool
	// listed holds the changed resources by action.
	listed map[string][]driver.ResourceChange
	// outputs holds the output changes without their values, and values the planned values with exact numbers.
	outputs map[string]*tfjson.Change
	values  map[string]*document.Node
	// previous holds the outputs' stored values, and types their planned types.
	previous map[string]*document.Node
	types    map[string]json.RawMessage
	// inexact says why a preview used last values, or is "".
	inexact string
	// declared maps the root module's outputs to whether they are sensitive.
	declared map[string]bool
	secrets  secrets
	// variables holds the values of the root module's variables until it is known which are sensitive.
	variables map[string]secrets
	// version is the tool's version.
	version string
}

// A planOrigin says where the details of a plan were read.
type planOrigin int

const (
	fromJSON  planOrigin = iota // show -json
	fromState                   // the state inside an empty saved plan
	fromText                    // the output of a remote run
)

// A planMode selects the kind of plan.
type planMode struct {
	destroy bool
	// speculative plans are never applied.
	speculative bool
	// unlocked plans do not take the state lock.
	unlocked    bool
	skipRefresh bool
}

// A planner creates, inspects and reports the plans of a session.
type planner struct {
	cli      *cli
	options  *Options
	unit     driver.Unit
	settings settings
	warned   *warnings
	backend  string // its type
	planFile string
	// held is the output of the last plan, withheld until its secrets are known.
	held *heldText
}

// plan creates and inspects a plan.
func (pl *planner) plan(ctx context.Context, mode planMode) (*plan, error) {
	output, err := pl.runPlan(ctx, mode)
	if err != nil {
		return nil, err
	}
	return pl.inspect(ctx, mode, output)
}

// preview plans without locking. Pull request jobs often may read the state but not the resources, so a plan that fails
// after it began to refresh is repeated without refresh, and marked as such.
func (pl *planner) preview(ctx context.Context, mode planMode) (*plan, error) {
	mode.speculative, mode.unlocked, mode.skipRefresh = true, true, pl.options.SkipRefresh
	output, err := pl.runPlan(ctx, mode)
	if err != nil && output.refreshed && !mode.skipRefresh && ctx.Err() == nil {
		pl.held.release()
		pl.cli.note("The plan failed. Trying again without refresh.")
		pl.warned.add("The plan is not refreshed, so the apply may do more than it shows:\n" + err.Error())
		mode.skipRefresh = true
		output, err = pl.runPlan(ctx, mode)
	}
	if err != nil {
		return nil, err
	}
	p, err := pl.inspect(ctx, mode, output)
	if err != nil {
		return nil, err
	}
	p.changes.Unrefreshed = mode.skipRefresh || slices.Contains(cliArgs(pl.cli.env, "plan"), "-refresh=false")
	return p, nil
}

// runPlan runs plan and saves the result where that is possible and appropriate. The output is never nil.
func (pl *planner) runPlan(ctx context.Context, mode planMode) (*planOutput, error) {
	if mode.speculative && pl.backend == "cloud" {
		// A saved remote plan would wait in the workspace for someone to apply it.
		if output, err := pl.planOnce(ctx, mode, false); err != nil || output.remote {
			return output, err
		}
	}
	output, err := pl.planOnce(ctx, mode, true)
	if err == nil || !output.cannotSave {
		return output, err
	}
	if pl.backend == "remote" {
		if err := pl.cli.uploadVariables(); err != nil {
			return output, &driver.Error{Op: "write the variables for the remote run", Err: err}
		}
	}
	return pl.planOnce(ctx, mode, false)
}

func (pl *planner) planOnce(ctx context.Context, mode planMode, save bool) (*planOutput, error) {
	args := []string{"-input=false", "-no-color", "-detailed-exitcode"}
	if save {
		args = append(args, "-out="+pl.planFile)
	}
	args = append(args, pl.planFlags(mode)...)
	if pl.held != nil {
		_ = pl.held.drain(io.Discard) // the output of a superseded attempt
	}
	pl.held = &heldText{log: pl.unit.Log, mask: pl.options.Mask, path: filepath.Join(pl.unit.TempDir, "plan.log")}
	output := &planOutput{parsed: newPlan()}
	output.parsed.saved = save
	var err error
	output.exitCode, err = pl.cli.run(ctx, step{name: "plan", args: args, progress: output, ok: []int{2}, held: pl.held})
	if err == nil && save {
		if err := os.Chmod(pl.planFile, privateFile); err != nil {
			return output, pl.cli.wrongProgram("plan", pl.cli.tool.Path+" wrote no plan file", err)
		}
	}
	return output, err
}

// planFlags are the flags that decide what a plan does.
func (pl *planner) planFlags(mode planMode) []string {
	flags := pl.cli.variableFlags("plan")
	if mode.destroy {
		flags = append(flags, "-destroy")
	}
	if mode.skipRefresh {
		flags = append(flags, "-refresh=false")
	}
	for _, address := range pl.unit.Replace {
		flags = append(flags, "-replace="+address)
	}
	if mode.unlocked {
		return append(flags, "-lock=false")
	}
	return append(flags, pl.cli.lockFlags()...)
}

// inspect reads a finished plan from the cheapest reliable source, learns its secrets and reports it.
func (pl *planner) inspect(ctx context.Context, mode planMode, output *planOutput) (p *plan, err error) {
	saved := output.parsed.saved
	var states *planStates
	if saved && output.empty() && !mode.destroy {
		states = readPlanStates(pl.planFile)
	}
	switch {
	case !saved, output.remote && output.empty():
		p, err = pl.readRemotePlan(ctx, output)
	case states != nil && !output.showsValues && states.refreshed.hasOutputs(pl.settings.Observe):
		p = states.refreshed.emptyPlan()
		pl.options.Mask.Add(p.secrets.values...)
	default:
		p, err = pl.readPlan(ctx, io.Discard)
	}
	if err != nil {
		return nil, err
	}
	p.saved, p.destroy = saved, mode.destroy
	if p.partial = partialFlag(pl.cli.env, p.operation()); p.partial == "" && output.targeted {
		p.partial = targeting
	}
	// With encryption, it takes an apply to encrypt an unchanged state or to rotate its key.
	p.settled = output.remote && output.empty() || states != nil && states.unchanged() && !p.changes.Any() && !pl.cli.module.Encryption
	for _, action := range driver.Actions() {
		p.changes.Resources = append(p.changes.Resources, p.listed[action]...)
	}
	pl.warned.add(output.warnings.list()...)
	if p.version != "" && pl.unit.Tool != nil {
		pl.unit.Tool(pl.cli.tool.Name + " " + p.version)
	}
	return p, pl.reportPlan(p)
}
