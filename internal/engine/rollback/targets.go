package rollback

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// shownTargets limits the rollback targets listed in an error.
const shownTargets = 10

// maxTargets limits how many commits are searched for rollback targets.
const maxTargets = 200

// RollbackTargets returns the fully deployed final state of each earlier change, newest first. Intermediate commits are merged into
// their change.
func (svc *Service) RollbackTargets(ctx context.Context, t environment.Target, limit int) ([]inspect.Event, error) {
	view, err := svc.Environments.View(ctx, t)
	if err != nil {
		return nil, err
	}
	events, err := svc.Inspect.History(ctx, t, "", maxTargets)
	if err != nil {
		return nil, err
	}
	var out []inspect.Event
	last, at := inspect.Event{}, view.Desired // the change being collected, and its final state
	listed := false
	finish := func() {
		if listed {
			last.What = svc.describeChange(ctx, view.Scope, at, last)
			out = append(out, last)
		}
	}
	for i, event := range events {
		state, err := svc.Environments.Store.SourceSnapshot(ctx, event.Revision)
		if err != nil {
			return nil, err
		}
		complete := false
		if i > 0 && !sameUnits(state, at) {
			if complete, err = svc.Rollbacks.fullyDeployed(ctx, view, state); err != nil {
				return nil, err
			}
		}
		if complete {
			if finish(); len(out) == limit {
				return out, nil
			}
			last, at, listed = event, state, true
			continue
		}
		last.What, last.Source = event.What, event.Source
		last.Units = slices.Concat(last.Units, event.Units)
		slices.Sort(last.Units)
		last.Units = slices.Compact(last.Units)
	}
	finish()
	return out, nil
}

// sameUnits reports whether two states have the same desired Units.
func sameUnits(a, b *gitstate.Snapshot) bool {
	return !slices.ContainsFunc(a.Since(b), func(d gitstate.Difference) bool { return strings.HasPrefix(d.Path, resource.UnitsPath+"/") })
}

var fullRevision = regexp.MustCompile(`\b[0-9a-f]{40}\b`)

// describeChange names a change by its promotion or source commit.
func (svc *Service) describeChange(ctx context.Context, s *environment.Scope, at *gitstate.Snapshot, event inspect.Event) string {
	what := fullRevision.ReplaceAllStringFunc(event.What, report.Abbreviate)
	if event.What != apply.DocumentsPurpose(s.Environment, &builder.Documents{}, "").Message {
		return what
	}
	source := event.Source
	for _, name := range event.Units {
		if u := environment.UnitIn(at, name); source == "" && u != nil && u.Source() != nil {
			source = u.Source().Revision
		}
	}
	if source == "" {
		return what
	}
	commit, err := svc.Environments.Store.SourceSnapshot(ctx, source)
	if err != nil {
		return what
	}
	return fmt.Sprintf("%s (%s)", commit.Subject(), report.Abbreviate(source))
}

// noTarget returns the usage error for a missing target revision, with the possible targets.
func (svc *Service) noTarget(ctx context.Context, t environment.Target) error {
	text := ""
	targets, err := svc.RollbackTargets(ctx, t, shownTargets)
	switch {
	case err != nil:
		return err
	case len(targets) == 0:
		text += fmt.Sprintf("; %s has no earlier state in which all Units worked", t.Environment)
	default:
		text += fmt.Sprintf("; the states of %s in which all Units worked:\n%s", t.Environment,
			strings.TrimRight(inspect.HistoryTable(targets, svc.Report.Now()), "\n"))
	}
	return &operation.NoTargetError{Targets: targets, Listing: text}
}
