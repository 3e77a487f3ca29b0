package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An edit of dev.tfvars gives production's Unit a new document, but under `equalInputs: carry` no run. Its job would ask approvers for
// nothing, so it is skipped, and the document changes with the environment's next job. That is safe only if nothing else depends on the
// document: a promotion, for example, may take the settings of its target from the source's revision.

// staysBehind reports whether an environment with some work can do without its job, because only foreign settings have changed.
func (r Router) staysBehind(ctx context.Context, index int, work Work, l Limits) bool {
	if work.State == UpToDate || work.Err != nil || index < len(r.Stages)-1 {
		return false
	}
	skips := false
	err := r.Open(ctx, work.Environment, l.Producers, func(s Session) (err error) {
		skips, err = r.onlyCarries(ctx, s)
		return err
	})
	if err != nil || !skips { // after an error, the job starts
		return false
	}
	r.Log(work.Environment + " needs no job, because only the settings of other environments have changed")
	return true
}

// onlyCarries reports whether the converge of a session would only carry results to documents that no other environment needs.
func (r Router) onlyCarries(ctx context.Context, s Session) (bool, error) {
	request := r.commonPart(s.Converge)
	request.KeepCarried = true
	if request.EqualInputs != "" && request.EqualInputs != runner.CarryEqual {
		return false, nil
	}
	if isSource, err := s.isPromotionSource(request.Environment); isSource || err != nil {
		return false, err
	}
	predicted, err := s.Predict(ctx, request)
	if err != nil || workOf(request.Environment, predicted, false).State != UpToDate {
		return false, err
	}
	scope, err := s.Environments.Open(ctx, request.Target)
	if err != nil {
		return false, err
	}
	consumers, err := s.Environments.ExternalConsumers(ctx, scope)
	return len(consumers) == 0, err
}

// isPromotionSource reports whether an environment of the checkout may be promoted from the named one.
func (op *Operation) isPromotionSource(source string) (bool, error) {
	project, err := environment.LoadProject(op.Environments.Work)
	if err != nil {
		return false, err
	}
	names, err := environment.Names(op.Environments.Work, project)
	if err != nil {
		return false, err
	}
	for _, name := range names {
		configuration, _, err := environment.Load(op.Environments.Work, project, name)
		if err != nil {
			return false, err
		}
		if slices.Contains(configuration.AllowedSources, source) {
			return true, nil
		}
	}
	return false, nil
}
