package runner

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// SkipsRollback predicts whether the driver of a Unit runs nothing, because a rollback has restored the Unit.
func (e *Executor) SkipsRollback(view *environment.View, name string) bool {
	u := view.State.Unit(name)
	if u == nil || !view.Origins().Hold(name).RolledBack {
		return false
	}
	receipt, _ := view.State.Receipt(name) // the run reports an invalid one
	skips := e.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).SkipsRollback
	return receipt != nil && skips != nil && skips(receipt.Deployment.State)
}
