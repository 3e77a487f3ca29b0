package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// SuggestRollback logs the command that rolls back a promotion whose deployment has failed. promoted is the run that published it, and
// deployed the converge that followed.
//
// It logs nothing if no rollback would work, as after a first release. The command names a commit instead of "previous",
// so that it restores the same state after later releases.
func (op *Operation) SuggestRollback(ctx context.Context, promoted, deployed report.Run) {
	var failed []string
	for _, u := range deployed.Units {
		if u.Outcome == report.Failed && u.Action == report.Apply {
			failed = append(failed, u.Unit)
		}
	}
	if len(failed) == 0 {
		return
	}
	before, knowsBefore := op.Environments.Store.Stored(promoted.DesiredBefore)
	after, knowsAfter := op.Environments.Store.Stored(promoted.DesiredRevision)
	if !knowsBefore || !knowsAfter {
		return
	}
	view, err := op.Environments.View(ctx, environment.Target{Environment: deployed.Environment})
	if err != nil {
		return // the failed deployment is the command's error
	}
	s, printed := selectionOf(servicesToRestore(view, observed.ChangedUnits(before, after), failed))
	if !s.limited() {
		return
	}
	revision, err := release.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(s.Stacks, s.Units)}.Previous(ctx)
	if err != nil {
		return
	}
	target, err := op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return
	}
	// A rollback keeps a Unit that is newer than its target, so that one would fail again.
	keepsFailure := slices.ContainsFunc(failed, func(name string) bool { return observed.UnitIn(target, name) == nil })
	if valid, _ := op.restorable(ctx, view, s, target); !valid || keepsFailure {
		return
	}
	command := fmt.Sprintf("gitopsctr rollback -e %s %s --to %s --reason 'failed promotion' --converge",
		view.Environment, printed.Flags(), report.Abbreviate(revision))
	op.Report.Emit(report.Notef("NEXT", "to restore the previous release: %s", command))
}

// servicesToRestore returns the services whose rollback undoes a failure. Independent services that have failed with their own release
// are restored alone. Otherwise the cause may be in any service that the promotion changed.
func servicesToRestore(view *environment.View, changed, failed []string) []selection.Service {
	graph := selection.OfState(view.State)
	changed = slices.DeleteFunc(changed, func(name string) bool { return view.State.Unit(name) == nil })
	released := graph.WholeServices(changed)
	failedByProducer := slices.ContainsFunc(failed, func(name string) bool { return !slices.Contains(released, name) })
	if view.Independent() && !failedByProducer {
		return graph.Services(failed)
	}
	return graph.Services(changed)
}

// selectionOf returns the selection of some services, for a request and for a printed command.
func selectionOf(services []selection.Service) (s Selection, printed report.Selection) {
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
