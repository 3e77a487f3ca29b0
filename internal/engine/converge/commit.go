package converge

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// commitOf names the commit whose documents a request applies, for the heading. It returns the zero value if the run reads no commit.
func (op *Operation) commitOf(ctx context.Context, scope *environment.Scope, r Request) report.ReleaseName {
	deploysPromotion := r.Default && scope.Configuration.Policy.ChangesBy == resource.ChangesByPromotion
	if !r.hasDocuments() || r.SourceRevision == "" || deploysPromotion {
		return report.ReleaseName{}
	}
	commit, known := op.Environments.Store.Known(ctx, r.SourceRevision)
	if !known {
		return report.ReleaseName{}
	}
	return report.ReleaseName{Revision: commit.Revision(), Subject: commit.Title()}
}

// warnOfUnmerged warns if the Units that the run deploys or proposes have changes that the source branch lacks.
func (s *source) warnOfUnmerged(ctx context.Context, units []string) {
	if s.mode != documents || s.request.FollowsPublication {
		return
	}
	notes, err := s.applier.Unmerged(ctx, s.view, units)
	if err != nil && ctx.Err() == nil { // the deployment needs no comparison, so it goes on
		s.apply.Report.Emit(report.Notef("WARN", "cannot tell whether %s has this commit: %s", s.policy.Branch, err))
	}
	for _, note := range notes {
		s.note(report.Warning, note)
	}
}
