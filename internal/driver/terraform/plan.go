package terraform

import (
	"context"
	"fmt"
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

	// resources holds every change with its values, if detailed is set.
	resources []changeset.Resource
	detailed  bool
	// listed holds the changed resources by action.
	listed map[string][]driver.ResourceChange
	// outputs holds the output changes without their values, and values the planned values with exact numbers.
	outputs map[string]*tfjson.Change
	values  map[string]*document.Node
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

// plan creates and inspects a plan.
func (s *session) plan(ctx context.Context, mode planMode) (*plan, error) {
	output, err := s.runPlan(ctx, mode)
	if err != nil {
		return nil, err
	}
	return s.inspect(ctx, mode, output)
}

// preview plans without locking. Pull request jobs often may read the state but not the resources, so a plan that fails
// after it began to refresh is repeated without refresh, and marked as such.
func (s *session) preview(ctx context.Context, mode planMode) (*plan, error) {
	mode.speculative, mode.unlocked, mode.skipRefresh = true, true, s.driver.options.SkipRefresh
	output, err := s.runPlan(ctx, mode)
	if err != nil && output.refreshed && !mode.skipRefresh && ctx.Err() == nil {
		s.held.release()
		s.note("The plan failed. Trying again without refresh.")
		s.warned.add("The plan is not refreshed, so the apply may do more than it shows:\n" + err.Error())
		mode.skipRefresh = true
		output, err = s.runPlan(ctx, mode)
	}
	if err != nil {
		return nil, err
	}
	p, err := s.inspect(ctx, mode, output)
	if err != nil {
		return nil, err
	}
	p.changes.Unrefreshed = mode.skipRefresh || slices.Contains(cliArgs(s.env, "plan"), "-refresh=false")
	return p, nil
}

// runPlan runs plan and saves the result where that is possible and appropriate. The output is never nil.
func (s *session) runPlan(ctx context.Context, mode planMode) (*planOutput, error) {
	if mode.speculative && s.state.backend == "cloud" {
		// A saved remote plan would wait in the workspace for someone to apply it.
		if output, err := s.planOnce(ctx, mode, false); err != nil || output.remote {
			return output, err
		}
	}
	output, err := s.planOnce(ctx, mode, true)
	if err == nil || !output.cannotSave {
		return output, err
	}
	if s.state.backend == "remote" {
		if err := s.uploadVariables(); err != nil {
			return output, &driver.Error{Op: "write the variables for the remote run", Err: err}
		}
	}
	return s.planOnce(ctx, mode, false)
}

func (s *session) planOnce(ctx context.Context, mode planMode, save bool) (*planOutput, error) {
	args := []string{"-input=false", "-no-color", "-detailed-exitcode"}
	if save {
		args = append(args, "-out="+s.planFile)
	}
	args = append(args, s.planFlags(mode)...)
	if s.held != nil {
		_ = s.held.drain(io.Discard) // the output of a superseded attempt
	}
	s.held = &heldText{log: s.unit.Log, mask: s.driver.options.Mask, path: filepath.Join(s.unit.TempDir, "plan.log")}
	output := &planOutput{parsed: newPlan()}
	output.parsed.saved = save
	var err error
	output.exitCode, err = s.run(ctx, step{name: "plan", args: args, progress: output, ok: []int{2}, held: true})
	if err == nil && save {
		if err := os.Chmod(s.planFile, privateFile); err != nil {
			return output, s.wrongProgram("plan", s.tool.Path+" wrote no plan file", err)
		}
	}
	return output, err
}

// planFlags are the flags that decide what a plan does.
func (s *session) planFlags(mode planMode) []string {
	flags := s.variableFlags("plan")
	if mode.destroy {
		flags = append(flags, "-destroy")
	}
	if mode.skipRefresh {
		flags = append(flags, "-refresh=false")
	}
	for _, address := range s.unit.Replace {
		flags = append(flags, "-replace="+address)
	}
	if mode.unlocked {
		return append(flags, "-lock=false")
	}
	return append(flags, s.lockFlags()...)
}

// inspect reads a finished plan from the cheapest reliable source, learns its secrets and reports it.
func (s *session) inspect(ctx context.Context, mode planMode, output *planOutput) (p *plan, err error) {
	saved := output.parsed.saved
	var states *planStates
	if saved && output.empty() && !mode.destroy {
		states = readPlanStates(s.planFile)
	}
	switch {
	case !saved, output.remote && output.empty():
		p, err = s.readRemotePlan(ctx, output)
	case states != nil && !output.showsValues && states.refreshed.hasOutputs(s.spec.Observe):
		p = states.refreshed.emptyPlan()
		s.driver.options.Mask.Add(p.secrets.values...)
	default:
		p, err = s.readPlan(ctx, io.Discard)
	}
	if err != nil {
		return nil, err
	}
	p.saved, p.destroy = saved, mode.destroy
	if p.partial = partialFlag(s.env, p.operation()); p.partial == "" && output.targeted {
		p.partial = targeting
	}
	// With encryption, it takes an apply to encrypt an unchanged state or to rotate its key.
	p.settled = output.remote && output.empty() || states != nil && states.unchanged() && !p.changes.Any() && !s.features.Encryption
	for _, action := range driver.Actions() {
		p.changes.Resources = append(p.changes.Resources, p.listed[action]...)
	}
	for _, text := range output.warnings.list() {
		s.warned.add(text)
	}
	if p.version != "" && s.unit.Tool != nil {
		s.unit.Tool(s.tool.Name + " " + p.version)
	}
	return p, s.reportPlan(p)
}

// checkReplaced refuses a replacement that the plan does not contain. The tool silently ignores a misspelled address.
func (s *session) checkReplaced(p *plan) error {
	for _, address := range s.unit.Replace {
		if !slices.ContainsFunc(slices.Concat(p.listed["replace"], p.listed["create"]),
			func(r driver.ResourceChange) bool { return r.Address == address }) {
			return &driver.Error{Op: "replace", Detail: fmt.Sprintf("the Unit has no resource instance %s", address),
				Fix: "list the addresses with " + s.execCommand("state list") + "; nothing was applied"}
		}
	}
	return nil
}
