package inspect

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// FixFor returns the Fix for those of some Units whose rollback is not deployed, or nil if there are none. It lifts no freeze, and leaves
// the other services rolled back, unless the environment is promoted only as a whole.
func (r *Reader) FixFor(ctx context.Context, view *environment.View, units []string) *report.Fix {
	origins := view.Origins()
	units = slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		if !origins.Hold(name).RolledBack || r.mayHaveBegun(view.State, name) {
			return true
		}
		restoring, _ := origins.Restoring(ctx, name) // an error only costs the offer
		return !restoring
	})
	policy, err := view.Rules.Policy()
	if len(units) == 0 || err != nil {
		return nil
	}
	services := selection.OfState(view.State).WholeServices(units)
	named := selection.NamedServices(view.State).Select(services)
	rollbacks := origins.Freezing(services).Where(holds.Hold.IsRollback)
	converge := remedy.Remedy{Operation: remedy.Converge, Environment: view.Environment, Services: named.Services, Units: named.Units}
	fix := &report.Fix{Units: units, Lift: rollbacks.Remedy(), Release: converge, Retry: converge}
	fix.Retry.Resumes = true
	if r.IsPromoted(view) {
		fix.Release.Operation, fix.Release.Converges = remedy.Promote, true
		if len(view.Rules.AllowedSources()) > 1 {
			fix.Release.Source = PromotionSource(view)
		}
		if !policy.Proven() {
			fix.Release.Services, fix.Release.Units = nil, nil
		}
	}
	if slices.ContainsFunc(rollbacks.Units(), func(name string) bool { return !slices.Contains(services, name) }) {
		fix.Lift.Services, fix.Lift.Units = fix.Release.Services, fix.Release.Units
	}
	return fix
}

// mayHaveBegun reports whether a Unit has unfinished changes, and its driver records no plan that shows whether the last run made any.
func (r *Reader) mayHaveBegun(state *observed.State, name string) bool {
	attempt, err := state.Attempt(name)
	if err != nil || attempt == nil || state.Unit(name) == nil {
		return true
	}
	d := r.Runner.Drivers[state.Unit(name).Kind]
	return attempt.Dirty && (d == nil || !d.Capabilities().ProposesChanges)
}

// afterFailure returns the advice for a Unit whose last run went wrong. That is a retry, unless the plan of its rollback has failed and the
// source branch may have a fix.
func (a *adviser) afterFailure(ctx context.Context, row *report.UnitStatus) report.Advice {
	retry := a.convergeSelected(report.StepRetry, row.Unit)
	if !row.Failure.FailedToPlan() {
		return retry
	}
	fix := a.reader.FixFor(ctx, a.view, []string{row.Unit})
	if fix == nil {
		return retry
	}
	u := a.view.State.Unit(row.Unit)
	if attempt, err := a.view.State.Attempt(u.Name); err != nil || attempt.UnitBlob != u.Blob { // the failure is not the rollback's
		return retry
	}
	var commits []string
	for _, commit := range a.editsSinceWithdrawal(ctx, u) {
		commits = append(commits, commit.Masked(a.reader.redact).Shortened(report.LongestSubject).String())
	}
	if len(commits) == 0 {
		return retry
	}
	return report.Advice{Step: report.StepReleaseFix, Object: wording.Some(commits, 3), Remedy: &fix.Lift, Fix: fix}
}

// editsSinceWithdrawal names the commits of the source branch that have changed the files of a rolled-back Unit since the withdrawn release.
// There are none if the branch has the restored files, which would fail alike.
func (a *adviser) editsSinceWithdrawal(ctx context.Context, u *observed.Unit) []report.ReleaseName {
	before := a.reader.commit(ctx, a.view.Origins().Hold(u.Name).Rollbacks[0].From)
	_, head := a.reader.pushedCommit(ctx, a.view)
	if before == nil || head == "" || a.view.State.Roots.SourceRepository(u) != "." {
		return nil
	}
	withdrawn := observed.UnitIn(before, u.Name)
	if withdrawn == nil || withdrawn.Source() == nil {
		return nil
	}
	files := a.reader.comparer()
	unit := inputs.Unit{Environment: a.view.Environment, Kind: withdrawn.Kind, Spec: withdrawn.Spec, Source: withdrawn.Source()}
	if files.Same(ctx, unit, u.SourceRevision(), head) {
		return nil
	}
	return files.EditsUpTo(ctx, unit, head)
}
