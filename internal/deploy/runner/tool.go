package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// RunTool runs an operator's command under the Unit's lease, also during a state recovery, and returns its exit code. It publishes no
// Receipt, and the Unit's timeout and retry settings do not apply.
func (w *Session) RunTool(ctx context.Context, t Task, in driver.Invocation) (code int, err error) {
	e := w.executor
	tool, ok := e.Drivers[t.Unit.Kind].(driver.ToolRunner)
	if !ok {
		return 0, fmt.Errorf("exec does not support Unit %s of kind %s", t.Unit.Name, t.Unit.Kind)
	}
	held, result, ok := e.lockForOperator(ctx, t)
	if !ok {
		return 0, fmt.Errorf("cannot lock Unit %s: %s", t.Unit.Name, result.FailureText())
	}
	err = w.callDriver(driver.WithInheritedLock(ctx, held.file), t, func(*report.Explanation) {},
		func(ctx context.Context, u driver.Unit) (err error) {
			code, err = tool.RunTool(ctx, u, in)
			return err
		})
	e.unlockAfter(ctx, held, t, err, &result)
	if result.Err != "" { // the Unit stays locked, and this says how to recover it
		err = errors.Join(err, errors.New(result.Err))
	}
	return code, err
}
