package action

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
)

// expandServices treats the inputs services and stacks, and so the form's field, like --service: Stacks stay in the request, and services of
// direct Units become Units. Workflows of earlier releases can thus select any service.
func expandServices(ctx context.Context, e *engine.Engine, call Call) error {
	switch c := call.(type) {
	case *engineCall[promote.Request]:
		return e.Services.ForPromotion(ctx, c.Request, takeNames(&c.Request.Stacks))
	case *engineCall[rollback.Request]:
		return e.Services.ForRollback(ctx, c.Request, takeNames(&c.Request.Stacks))
	case *engineCall[hold.Request]:
		return e.Services.ForHold(ctx, c.Request, takeNames(&c.Request.Stacks))
	}
	return nil
}

// takeNames empties a list and returns its former names.
func takeNames(list *[]string) []string {
	names := *list
	*list = nil
	return names
}
