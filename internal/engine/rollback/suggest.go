package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// maxPromotionAge limits the desired commits that are searched for the promotion which a failed deployment belongs to.
const maxPromotionAge = 20

// SuggestRollback logs and returns the rollback of a promotion whose deployment has failed, or nil. promoted is the desired commit after
// the promotion, and deployed the converge that followed.
func (op *Operation) SuggestRollback(ctx context.Context, promoted string, deployed report.Run) *remedy.Remedy {
	rollback := op.ofFailedPromotion(ctx, promoted, deployed)
	if rollback != nil {
		op.Report.Emit(report.Notef("NEXT", "%s", rollback))
	}
	return rollback
}

// ofFailedPromotion returns the rollback for SuggestRollback.
//
// It returns nil if no rollback would help: after a first release, for a Unit that was blocked before it changed anything, for one
// that the promotion does not reach, and if the previous release runs already. The rollback names a commit instead of "previous", so that
// it restores the same state after later releases.
func (op *Operation) ofFailedPromotion(ctx context.Context, promoted string, deployed report.Run) *remedy.Remedy {
	failed := report.Matching(deployed, report.UnitResult.FailedToApply)
	if len(failed) == 0 || deployed.LeftUnsavedState() {
		return nil
	}
	view, err := op.Environments.View(ctx, environment.Target{Environment: deployed.Environment})
	if err != nil {
		return nil // the failed deployment is the command's error
	}
	changed := slices.DeleteFunc(op.lastPromotedUnits(ctx, promoted), func(name string) bool {
		return view.State.Unit(name) == nil || view.Origins().Hold(name).RolledBack
	})
	if len(changed) == 0 {
		return nil
	}
	graph, err := workset.ServiceGraph(ctx, view)
	if err != nil {
		return nil
	}
	reached := graph.Deployment(graph.WholeServices(changed))
	if failed = slices.DeleteFunc(failed, func(name string) bool { return !slices.Contains(reached, name) }); len(failed) == 0 {
		return nil
	}
	services := servicesToRestore(graph, changed, failed)
	s, _ := selectionOf(services)
	revision, err := releaselookup.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(s.Stacks, s.Units)}.Previous(ctx)
	if s.ToDesiredRevision = revision; err != nil || op.AlreadyRuns(ctx, view, s) {
		return nil
	}
	return op.OfPromotion(ctx, view, services, revision, failed)
}

// SuggestFix logs and returns the alternative to the rollbacks that a converge could not begin, or nil if there are none. That may be any
// converge, such as a retry, or the one after the merge of a proposed rollback.
func (op *Operation) SuggestFix(ctx context.Context, t environment.Target, deployed report.Run) *report.Fix {
	stopped := report.Matching(deployed, report.UnitResult.MayNeedFix)
	if len(stopped) == 0 || deployed.LeftUnsavedState() {
		return nil
	}
	view, err := op.Environments.View(ctx, t)
	if err != nil {
		return nil // the failed deployment is the command's error
	}
	fix := FixFor(ctx, op.Runner.Drivers, view, stopped)
	if fix == nil {
		return nil
	}
	if unchanged := fix.Unchanged(deployed); len(unchanged) > 0 {
		op.Report.Emit(report.Notef("NOTE", "the faulty release still runs in %s, where the rollback has changed nothing",
			wording.Some(unchanged, 5)))
	}
	if slices.ContainsFunc(report.Matching(deployed, report.UnitResult.FailedToApply), fix.Has) {
		op.Report.Emit(report.Notef("NEXT", "to try the rollback again: %s", fix.Retry.Command()))
	}
	op.Report.Emit(report.Notef("NEXT", "to release a fix instead, merge it and lift the hold: %s", fix.Lift.Command()))
	op.Report.Emit(report.Notef("NEXT", "then release it: %s", fix.Release.Command()))
	return fix
}

// SuggestEarlier logs and returns the rollback to the release before the one that a converge has failed to restore, or nil if there is
// none. restored are the Units of the failed rollback.
func (op *Operation) SuggestEarlier(ctx context.Context, restored []string, deployed report.Run) *remedy.Remedy {
	rollback := op.ofFailedRollback(ctx, restored, deployed)
	if rollback != nil {
		op.Report.Emit(report.Notef("NEXT", "%s", rollback))
	}
	return rollback
}

// ofFailedRollback returns the rollback for SuggestEarlier, or nil.
func (op *Operation) ofFailedRollback(ctx context.Context, restored []string, deployed report.Run) *remedy.Remedy {
	failed := report.Matching(deployed, report.UnitResult.FailedToApply)
	failed = slices.DeleteFunc(failed, func(name string) bool { return !slices.Contains(restored, name) })
	if len(failed) == 0 || deployed.LeftUnsavedState() {
		return nil
	}
	view, err := op.Environments.View(ctx, environment.Target{Environment: deployed.Environment})
	if err != nil {
		return nil // the failed deployment is the command's error
	}
	graph, err := workset.ServiceGraph(ctx, view)
	if err != nil {
		return nil
	}
	services := servicesToRestore(graph, restored, failed)
	s, _ := selectionOf(services)
	earlier, err := op.newWalk(view, s).BeforeRestored(ctx)
	if err != nil || earlier.Revision == "" {
		return nil
	}
	rollback := op.OfPromotion(ctx, view, services, earlier.Revision, failed)
	if rollback != nil {
		rollback.Reason, rollback.Intent = "failed rollback", remedy.RestoreEarlier
	}
	return rollback
}

// OfPromotion returns the rollback of some promoted services to a desired commit, or nil unless it Undoes the failure of some Units.
func (op *Operation) OfPromotion(ctx context.Context, view *environment.View, services []selection.Service, revision string,
	failed []string) *remedy.Remedy {
	s, rollback := selectionOf(services)
	if s.ToDesiredRevision = revision; !op.Undoes(ctx, view, s, failed) {
		return nil
	}
	rollback.Environment = view.Environment
	rollback.Revision = report.Abbreviate(revision)
	rollback.Reason = "failed promotion"
	return &rollback
}

// Undoes reports whether a rollback to a desired commit passes its checks, and can end the failure of some Units. Whatever offers a
// rollback asks this.
func (op *Operation) Undoes(ctx context.Context, view *environment.View, s Selection, failed []string) bool {
	target, err := op.Environments.Store.SourceSnapshot(ctx, s.ToDesiredRevision)
	if err != nil {
		return false
	}
	// A rollback keeps a Unit that is newer than its target, so that one would fail again.
	if slices.ContainsFunc(failed, func(name string) bool { return observed.UnitIn(target, name) == nil }) {
		return false
	}
	mayBeOwnFault := func(name string) bool {
		attempt, _ := view.State.Attempt(name) // the Unit's status reports an invalid one
		return !attempt.HasPreexistingFault()
	}
	if len(failed) > 0 && !slices.ContainsFunc(failed, mayBeOwnFault) {
		return false
	}
	valid, _ := op.restorable(ctx, view, s, target) // an error only costs the offer
	return valid
}

// lastPromotedUnits returns the Units that the last promotion up to a desired commit has changed, or nil if none is found. It skips the
// promotions that changed no Unit, as that of a repeated job does.
func (op *Operation) lastPromotedUnits(ctx context.Context, revision string) []string {
	store := op.Environments.Store
	for range maxPromotionAge {
		commit, err := store.SourceSnapshot(ctx, revision)
		if err != nil || len(commit.Parents()) == 0 {
			return nil
		}
		revision = commit.Parents()[0]
		parent, err := store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil
		}
		if changed := observed.ChangedUnits(parent, commit); recordsPromotion(parent, commit) && len(changed) > 0 {
			return changed
		}
	}
	return nil
}

// recordsPromotion reports whether a commit has other promotion records than its parent.
func recordsPromotion(parent, commit *gitstate.Snapshot) bool {
	before, after := origin.RecordsAt(parent), origin.RecordsAt(commit)
	was, _ := before.Last() // an invalid record counts as none
	is, _ := after.Last()
	return is != nil && (was == nil || *was != *is || before.PromotedID() != after.PromotedID())
}

// servicesToRestore returns the services whose rollback undoes a failure. Services that have failed with their own release
// are restored alone. Otherwise the cause may be in any service that the promotion changed.
func servicesToRestore(graph *selection.Graph, changed, failed []string) []selection.Service {
	released := graph.WholeServices(changed)
	failedByProducer := slices.ContainsFunc(failed, func(name string) bool { return !slices.Contains(released, name) })
	if !failedByProducer {
		return graph.Services(failed)
	}
	return graph.Services(changed)
}

// selectionOf returns the selection of some services, for a request and for a remedy.
func selectionOf(services []selection.Service) (s Selection, printed remedy.Remedy) {
	printed.Operation, printed.Converges = remedy.Rollback, true
	for _, service := range services {
		if service.Stack {
			s.Stacks = append(s.Stacks, service.Name)
		} else {
			s.Units = append(s.Units, service.Units...)
		}
		if service.Stack || service.Declared {
			printed.Services = append(printed.Services, service.Name)
		} else {
			printed.Units = append(printed.Units, service.Units...)
		}
	}
	return s, printed
}

// AlreadyRuns reports whether a rollback to a desired commit would change nothing that runs, because drivers have undone the failed release
// themselves. It would if the release has reached another of the selected Units.
func (op *Operation) AlreadyRuns(ctx context.Context, view *environment.View, s Selection) bool {
	target, err := op.Environments.Store.SourceSnapshot(ctx, s.ToDesiredRevision)
	if err != nil {
		return false
	}
	wasUndone := func(name string) bool {
		attempt, _ := view.State.Attempt(name) // the Unit's status reports an invalid one
		return attempt.WasUndone()
	}
	runsOtherVersion := func(name string) bool {
		restored := observed.UnitIn(target, name)
		if restored == nil || wasUndone(name) { // a rollback keeps a Unit that is newer than its target
			return false
		}
		if kind, _ := resource.UnitKindOf(restored.Kind); len(kind.Artifacts) > 0 { // a build changes nothing that runs
			return false
		}
		attempt, _ := view.State.Attempt(name)
		receipt, _ := view.State.Receipt(name)
		return attempt.Invalidates() || receipt == nil || receipt.UnitBlob != target.BlobID(view.State.Unit(name).Path)
	}
	selected := slices.DeleteFunc(view.State.Names(), func(name string) bool { return !s.covers(name) })
	return slices.ContainsFunc(selected, wasUndone) && !slices.ContainsFunc(selected, runsOtherVersion)
}
