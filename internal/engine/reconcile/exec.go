package reconcile

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An ExecRequest asks to run one command of a Unit's tool.
type ExecRequest struct {
	environment.Target
	driver.Invocation
	Unit string
}

// Exec runs the tool for the Unit as the desired branch defines it, and returns the tool's exit code.
func (op *Operation) Exec(ctx context.Context, r ExecRequest) (int, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return 0, err
	}
	if err := view.Rules.CheckWritable(); err != nil {
		return 0, err
	}
	if err := op.Apply.Publisher.CheckMerged(ctx, view); err != nil {
		return 0, err
	}
	u := view.State.Unit(r.Unit)
	if reason, waits := view.State.Blocks[r.Unit]; u == nil && waits {
		return 0, fmt.Errorf("the variables of Unit %s are not resolved yet: %s", r.Unit, reason)
	}
	if u == nil {
		return 0, view.UnknownUnit(r.Unit, view.State.Names())
	}
	t, err := op.Drivers.Runner.NewTask(ctx, view, runner.Exec, r.Unit)
	if err != nil {
		return 0, err
	}
	session, err := op.Drivers.OpenSession(view)
	if err != nil {
		return 0, err
	}
	return session.RunTool(ctx, t, r.Invocation)
}
