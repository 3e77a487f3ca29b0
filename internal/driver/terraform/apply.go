package terraform

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// execute checks, reviews and applies an inspected plan. Every Reconcile and Destroy calls it, and changes nothing before that.
func (s *session) execute(ctx context.Context, p *plans.Plan) error {
	if err := s.checkStateExists(ctx, p); err != nil {
		return err
	}
	if err := s.planner.review(ctx, p); err != nil {
		return err
	}
	if p.Settled {
		return s.checkComplete(p)
	}
	change := driver.Change{Step: s.cli.tool.Name + " " + p.Operation(), Planned: p.Changes, UnrecordedOutputs: s.changesUnrecordedOutputs(p)}
	if err := s.unit.BeginChange(ctx, change); err != nil {
		return err
	}
	args := []string{"-auto-approve", "-input=false", "-no-color"}
	if p.Saved {
		args = slices.Concat(args, s.cli.lockFlags(), s.cli.variableFlags("apply"), []string{s.planner.planFile})
	} else { // the backend cannot save plans, so the remote run plans again
		args = append(args, s.planner.planFlags(planMode{destroy: p.Destroy})...)
	}
	progress := &progress{unit: s.unit}
	// An empty plan only stores the refreshed state. Its apply prints the outputs, whose secrets are not all known.
	st := step{name: "apply", args: args, effects: true, progress: progress, quiet: p.Origin == plans.FromState}
	if p.Destroy && (!p.Saved || s.cli.module.Ephemeral) { // the apply needs the variables again
		extra, _ := driver.Lookup(s.cli.env, "TF_CLI_ARGS_destroy")
		st.env = []string{"TF_CLI_ARGS_apply=" + extra}
	}
	if _, err := s.cli.run(ctx, st); err != nil {
		return err
	}
	if progress.incomplete {
		p.Partial = cmp.Or(p.Partial, targeting)
	}
	return s.checkComplete(p)
}

// changesUnrecordedOutputs reports whether applying p may change an output that the Receipt does not record. All outputs of a
// Terragrunt unit count as unrecorded, because its consumers read them from its state.
func (s *session) changesUnrecordedOutputs(p *plans.Plan) bool {
	unrecorded := func(name string) bool {
		return s.spec.Terraform.Terragrunt != nil || !slices.Contains(s.spec.Terraform.Observe, name)
	}
	if slices.ContainsFunc(p.Changes.OutputNames, unrecorded) {
		return true
	}
	// Without a saved plan, the remote run plans again and may change any output.
	return !p.Saved && (!s.cli.module.Complete || slices.ContainsFunc(s.cli.module.Outputs, func(o config.Output) bool { return unrecorded(o.Name) }))
}

var (
	applyOnlyFlag = regexp.MustCompile(`(^|\s)--?(auto-approve|backup|state-out)(=\S*)?`)
	narrowingFlag = regexp.MustCompile(`(^|\s)--?(refresh-only(=\S+)?|(target|exclude)(-file)?[= ]\S+)`)
	executionFlag = regexp.MustCompile(`(^|\s)--?(parallelism|lock-timeout|lock|backup|state-out)[= ]\S+`)
)

// useDestroyArguments makes the plan and apply of a teardown obey TF_CLI_ARGS_destroy, as the destroy command does.
func (c *cli) useDestroyArguments() {
	args, _ := driver.Lookup(c.env, "TF_CLI_ARGS_destroy")
	c.env = append(c.env,
		"TF_CLI_ARGS_plan="+applyOnlyFlag.ReplaceAllString(args, ""),
		"TF_CLI_ARGS_apply="+strings.Join(executionFlag.FindAllString(args, -1), " "))
}

// cliArgs returns the words that the environment adds to a subcommand.
func cliArgs(env []string, command string) []string {
	specific, _ := driver.Lookup(env, "TF_CLI_ARGS_"+command)
	common, _ := driver.Lookup(env, "TF_CLI_ARGS")
	return strings.Fields(specific + " " + common)
}

// checkReplaced refuses a replacement that the plan does not contain. The tool silently ignores a misspelled address.
func (s *session) checkReplaced(p *plans.Plan) error {
	for _, address := range s.unit.Replace {
		if !slices.ContainsFunc(slices.Concat(p.Listed["replace"], p.Listed["create"]),
			func(r driver.ResourceChange) bool { return r.Address == address }) {
			return &driver.Error{Op: "replace", Detail: fmt.Sprintf("the Unit has no resource instance %s", address),
				Fix: "list the addresses with " + s.cli.execCommand("state list") + "; nothing was applied"}
		}
	}
	return nil
}
