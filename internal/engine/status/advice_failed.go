package status

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// afterFailure returns the advice for a Unit whose last run went wrong. That is a retry, unless the plan of its rollback has failed and the
// source branch may have a fix.
func (a *adviser) afterFailure(ctx context.Context, row *report.UnitOverview) report.Advice {
	retry := a.convergeSelected(report.StepRetry, row.Unit)
	if !row.Failure.FailedToPlan() {
		return retry
	}
	fix := rollback.FixFor(ctx, a.reader.Runner.Drivers, a.view, []string{row.Unit})
	if fix == nil {
		return retry
	}
	u := a.view.State.Unit(row.Unit)
	if attempt, err := a.view.State.Attempt(u.Name); err != nil || attempt.UnitBlob != u.Blob { // the failure is not the rollback's
		return retry
	}
	var commits []string
	for _, commit := range a.editsSinceWithdrawal(ctx, u) {
		commits = append(commits, commit.Masked(a.reader.Redact).Shortened(report.LongestSubject).String())
	}
	if len(commits) == 0 {
		return retry
	}
	return report.Advice{Step: report.StepReleaseFix, Object: wording.Some(commits, 3), Remedy: &fix.Lift, Fix: fix}
}

// editsSinceWithdrawal names the commits of the source branch that have changed the files of a rolled-back Unit since the withdrawn release.
// There are none if the branch has the restored files, which would fail alike.
func (a *adviser) editsSinceWithdrawal(ctx context.Context, u *observed.Unit) []report.ReleaseName {
	before := a.reader.Commit(ctx, a.view.Origins().Hold(u.Name).Rollbacks[0].From)
	_, head := a.reader.pushedCommit(ctx, a.view)
	if before == nil || head == "" || a.view.State.Roots.SourceRepository(u) != "." {
		return nil
	}
	withdrawn := observed.UnitIn(before, u.Name)
	if withdrawn == nil || withdrawn.Source() == nil {
		return nil
	}
	files := a.reader.Comparer()
	unit := inputs.Unit{Environment: a.view.Environment, Kind: withdrawn.Kind, Spec: withdrawn.Spec, Source: withdrawn.Source()}
	if files.Same(ctx, unit, u.SourceRevision(), head) {
		return nil
	}
	return files.EditsUpTo(ctx, unit, head)
}
