package terraform

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// The values of driver.Result.State.
const (
	stateEmpty        = "empty"
	stateHasResources = "resources"
)

// stateAfter describes the state once the plan is applied, or returns "" if that is unknown.
func stateAfter(p *plans.Plan, previous string) string {
	switch {
	case p.LeavesResources, p.Origin == plans.FromText && showsResources(p):
		return stateHasResources
	case p.Partial != "", p.Origin == plans.FromText: // the plan does not list every resource
		return previous
	}
	return stateEmpty
}

// showsResources reports whether a plan finds, creates or imports a resource.
func showsResources(p *plans.Plan) bool {
	return p.Found || createsResources(p) || p.Changes.Import > 0
}

// createsResources reports whether a plan creates a resource. A replacement does too, and an empty state allows one after an import.
func createsResources(p *plans.Plan) bool {
	return p.Changes.Create+p.Changes.Replace > 0
}

// checkStateExists refuses a plan that starts from a new state although the last deployment left resources. An apply would
// create them twice, and a teardown would leave them behind.
func (s *session) checkStateExists(ctx context.Context, p *plans.Plan) error {
	u := s.unit
	mayHaveResources := u.Previous.Result != nil && u.Previous.State != stateEmpty
	if !mayHaveResources || u.Mode.Rebuild || p.Found {
		return nil
	}
	createsNothing := !p.Destroy && !createsResources(p)
	if createsNothing && p.Changes.Import > 0 {
		return nil // the imports rebuild the state
	}
	fullPlanWithoutRecord := u.Previous.State == "" && p.Partial == ""
	if createsNothing && (fullPlanWithoutRecord || p.Origin == plans.FromText) {
		return nil // nothing suggests that resources should exist
	}
	if len(document.As[result](u.Previous.Result).Outputs.Fields()) > 0 && s.cli.stateHasOutputs(ctx) {
		return nil
	}
	if used, err := s.cli.stateWasUsed(ctx); err != nil || used {
		return err
	}
	if u.Previous.State == "" && s.driver.deployedNothing(ctx, u) { // older releases wrote no record
		return nil
	}
	consequence := "every resource would be created again"
	overriding := remedy.Rebuild
	if p.Destroy {
		overriding = remedy.ConfirmTeardown
		consequence = "the teardown would leave every resource behind"
	}
	fix := "restore the state, or check the backend settings and credentials"
	if s.state.Type == "local" {
		fix = "restore the state file (a container loses it unless its directory is mounted)"
	}
	missing := driver.Invalid("/terraform/backend", "the Unit was applied before, but its state is missing: "+consequence, fix)
	missing.Remedies = remedy.ForUnit(overriding)
	return missing
}

// deployedNothing plans the document of the last Receipt, and reports whether neither it nor its state has resources.
func (d *Driver) deployedNothing(ctx context.Context, u driver.Unit) bool {
	if !u.History.HasReceipt() {
		return false
	}
	empty := false
	err := u.History.WithDeployed(ctx, func(previous driver.Unit) error {
		previous = previous.WithLog(io.Discard).WithVariable("TF_DATA_DIR=.terraform") // the caller may be using a shared one
		p, err := operate(ctx, d, previous, operation{[]string{"plan"}, deploying}, func(s *session, ctx context.Context) (*plans.Plan, error) {
			args, _ := driver.Lookup(s.cli.env, "TF_CLI_ARGS_plan")
			s.cli.env = append(s.cli.env, "TF_CLI_ARGS_plan="+narrowingFlag.ReplaceAllString(args, ""))
			return s.planner.preview(ctx, planMode{})
		})
		if err != nil {
			return err
		}
		empty = !showsResources(p) && p.Partial == ""
		return nil
	})
	if err != nil {
		_, _ = fmt.Fprintf(u.Log, "The last deployed version cannot be planned, so it is assumed to have resources: %v\n", err)
	}
	return empty
}

// stateHasOutputs reports whether the state has outputs, which proves that it exists and needs no permission to download it. It
// returns false after an error, and the caller then tries stateWasUsed.
func (c *cli) stateHasOutputs(ctx context.Context) bool {
	found := false
	st := c.jsonStep("output")
	err := c.runJSON(ctx, st, func(a *jsonstream.Reader) error { return a.Skip("the outputs", func(string) { found = true }) })
	return err == nil && found
}

// stateWasUsed reports whether the state has content or was emptied, as opposed to being new. Many backends write an empty snapshot on
// first access, so only a serial above 1 counts: it takes two writes to store a resource and remove it.
func (c *cli) stateWasUsed(ctx context.Context) (bool, error) {
	serial, hasContent := int64(0), false
	err := c.runJSON(ctx, c.pullStateStep(), func(a *jsonstream.Reader) error {
		err := a.Object("the state", func(key string) error {
			switch key {
			case "serial":
				return a.Decode(&serial)
			case "outputs", "resources":
				return a.Skip(key, func(string) { hasContent = true })
			}
			return a.Skip(key, nil)
		})
		if errors.Is(err, io.EOF) { // without a state the tool prints nothing
			return nil
		}
		return err
	})
	if err != nil {
		return false, fmt.Errorf("check that the state exists: %w", err)
	}
	return hasContent || serial > 1, nil
}

// checkMoved refuses an empty state if the Unit has resources in another one, which the apply would duplicate and orphan.
func (s *session) checkMoved(ctx context.Context, p *plans.Plan) error {
	if p.Found || !createsResources(p) {
		return nil
	}
	from := s.unit.History.MovedFrom(ctx)
	// Check the old state even if it was recorded as empty, because a failed apply or an import may have added resources since.
	if from == "" || (s.unit.Previous.State != stateHasResources && s.driver.deployedNothing(ctx, s.unit)) {
		return nil
	}
	u := s.unit
	moved := driver.Invalid("/terraform/backend",
		fmt.Sprintf("the resources of Unit %s are in %s, but its new state is empty: "+
			"an apply would duplicate the resources and orphan the originals", u.QualifiedName, from),
		"move the state first (terraform init -migrate-state), or revert the settings; starting over orphans the existing resources")
	moved.Remedies = remedy.ForUnit(remedy.StopManaging)
	return moved
}
