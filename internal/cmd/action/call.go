package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Call runs one operation on the engine. Those that can change an environment are in call_changes.go.
type Call interface {
	run(ctx context.Context, e *engine.Engine, sink report.Sink) (Result, error)
	// makeDry turns the call into the dry run that its approver sees, and that its job repeats. It returns false, and changes nothing, if
	// the preview is made otherwise: by a predicted converge or by the plan of a promotion.
	makeDry() bool
	// selection returns the Units and Stacks that a change names, or nil. A page without Units is about these.
	selection() []string
	// expandServices treats the input services, and so the form's field, like --service: Stacks stay in the request, and services
	// of direct Units become Units.
	expandServices(ctx context.Context, e *engine.Engine) error
}

// readsOnly completes a Call that changes nothing and takes no services.
type readsOnly struct{}

func (readsOnly) makeDry() bool                                        { return false }
func (readsOnly) selection() []string                                  { return nil }
func (readsOnly) expandServices(context.Context, *engine.Engine) error { return nil }

// A readCall asks the engine a question, and has no Result.
type readCall struct {
	readsOnly
	ask func(*engine.Engine) error
}

func (c readCall) run(_ context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return Result{}, c.ask(e)
}

type verifyCall struct {
	readsOnly
	Request *reconcile.VerifyRequest
}

func (c *verifyCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Verify(ctx, *c.Request))
}

type statusCall struct {
	readsOnly
	Request *engine.StatusRequest
}

func (c *statusCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Status(ctx, *c.Request))
}

func (c *statusCall) expandServices(ctx context.Context, e *engine.Engine) error {
	return e.Services.ForStatus(ctx, c.Request, takeNames(&c.Request.Stacks))
}

// takeNames empties a list and returns its former names.
func takeNames(list *[]string) []string {
	names := *list
	*list = nil
	return names
}
