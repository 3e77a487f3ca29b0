package enginetest

import (
	"context"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
)

// A commandDriver is the real driver of Command Units, and counts its successful deployments and teardowns. The cloud does not have
// their effects, so a guard's row would otherwise pass although a script has run.
type commandDriver struct {
	*command.Driver
	effects *atomic.Int64
}

func (d commandDriver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	result, err := d.Driver.Reconcile(ctx, u)
	if err == nil {
		d.effects.Add(1)
	}
	return result, err
}

func (d commandDriver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	evidence, err := d.Driver.Destroy(ctx, u)
	if err == nil {
		d.effects.Add(1)
	}
	return evidence, err
}
