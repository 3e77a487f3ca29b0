package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Withdrawn returns the changes of the session's converge that the head of a branch has taken back. It is the check of a job outside the
// generated workflow, which has no earlier stages. A commit that a newer deployed one has superseded has no findings, because its converge
// deploys nothing.
func (s Session) Withdrawn(ctx context.Context, branch string) ([]Finding, error) {
	verdict, err := s.Check(ctx, Job{Documents: s.Converge.ApplyRequest, Branch: branch})
	if err != nil || len(verdict.Stale) == 0 {
		return nil, err
	}
	predicted, err := s.Predict(ctx, s.Converge)
	if err != nil || apply.Declined(predicted.Declined) == report.RunStale {
		return nil, err
	}
	if len(s.Converge.Units)+len(s.Converge.Stacks) == 0 {
		return verdict.Stale, nil
	}
	return slices.DeleteFunc(verdict.Stale, func(f Finding) bool {
		return !slices.ContainsFunc(predicted.Effects.Units, func(e report.Effect) bool { return e.Unit == f.Unit })
	}), nil
}
