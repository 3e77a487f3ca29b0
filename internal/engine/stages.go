package engine

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// StageSession returns the session in which a stage.Router examines a converge with its approval codes.
func (e *Engine) StageSession(r converge.Request, codes []string) stage.Session {
	return stage.Session{Operation: e.Stages, Converge: r, Codes: codes, Plan: e.planStage,
		Status: func(ctx context.Context, t environment.Target) (operation.Outcome, error) {
			return e.Status(ctx, StatusRequest{Target: t})
		}}
}

// planStage implements stage.Session.Plan.
func (e *Engine) planStage(ctx context.Context, r plan.Request) (operation.Outcome, error) {
	r.NameReleases = true
	outcome, err := e.Plan(ctx, r)
	outcome.Run, err = e.Redact(outcome.Run, err)
	if errors.As(err, new(*operation.DriverError)) {
		return outcome, nil
	}
	return outcome, err
}
