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
	session, t, err := op.OpenTool(ctx, view, r.Unit)
	if err != nil {
		return 0, err
	}
	return session.RunTool(ctx, t, r.Invocation)
}

// OpenTool checks that the tool of a Unit may run outside a deployment, and returns the session and the task for it.
func (op *Operation) OpenTool(ctx context.Context, view *environment.View, unit string) (session *runner.Session, t runner.Task, err error) {
	if err := view.Rules.CheckWritable(); err != nil {
		return nil, t, err
	}
	if err := op.Apply.Publisher.CheckMerged(ctx, view); err != nil {
		return nil, t, err
	}
	u := view.State.Unit(unit)
	if reason, waits := view.State.Blocks[unit]; u == nil && waits {
		return nil, t, fmt.Errorf("the variables of Unit %s are not resolved yet: %s", unit, reason)
	}
	if u == nil {
		return nil, t, view.UnknownUnit(unit, view.State.Names())
	}
	if t, err = op.Runner.NewTask(ctx, view, runner.Exec, unit); err != nil {
		return nil, t, err
	}
	session, err = op.Runner.NewSession(view)
	return session, t, err
}
