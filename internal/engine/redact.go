package engine

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Redact removes secrets from the outcome of an operation and from its error. It also adds the logged warnings to the outcome's run.
// Results leave the engine through Redact, and events through eventLog.emit.
func (e *Engine) Redact(o operation.Outcome, err error) (operation.Outcome, error) {
	hide := e.Masker.String
	o.Run = report.MaskedRun(o.Run, hide)
	o.Run.Problems = append(o.Run.Problems, e.log.warningsBesides(o.Run.Problems, e.redactError(err))...)
	if o.Drift != nil {
		o.Drift = new(report.MaskedRun(*o.Drift, hide))
	}
	if o.Rollback != nil {
		o.Rollback = new(o.Rollback.Masked(hide))
	}
	if o.Effects != nil {
		o.Effects = new(o.Effects.Masked(hide))
	}
	o.Declined = e.redactError(o.Declined)
	return o, e.redactError(err)
}

// redactError returns an error without secrets. One that had a secret loses its type, because unwrapping must not expose the secret.
func (e *Engine) redactError(err error) error {
	if err == nil {
		return nil
	}
	if text := e.Masker.String(err.Error()); text != err.Error() {
		return errors.New(text)
	}
	return err
}
