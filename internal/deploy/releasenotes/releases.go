package releasenotes

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// Releases returns an event for each release of a walk, newest first and at most limit.
func (r *Describer) Releases(ctx context.Context, view *environment.View, walk *history.Walk, limit int) (events []Event, err error) {
	var outcomes []history.ChangeResult
	for outcome, err := range walk.Outcomes(ctx) {
		if err != nil {
			return nil, fmt.Errorf("read the history of %s: %w", view.Refs.Desired, err)
		}
		if outcomes = append(outcomes, outcome); len(outcomes) == limit {
			break
		}
	}
	// The walk has now announced the source commits of all rows, so a shallow clone fetches them together.
	namer := r.NewNamer(view.Scope)
	for _, outcome := range outcomes {
		e := r.eventOf(outcome.Start)
		e.Revision = outcome.Release.Commit.Revision()
		e.Units = outcome.UnitNames()
		e.Release = namer.Row(ctx, e, outcome)
		e.ByService = namer.serviceRows(ctx, e, outcome)
		e.What = fmt.Sprintf("%s [%s]", e.Release.Description(report.LongestSubject), outcome.State)
		events = append(events, e)
	}
	return events, nil
}

// ReleaseRows returns the rows of events that describe releases.
func ReleaseRows(events []Event) (rows []report.ReleaseRow) {
	for _, e := range events {
		rows = append(rows, e.Release)
	}
	return rows
}

// ServiceRows returns up to limit rows for the services of releases.
func ServiceRows(events []Event, limit int) (rows []report.ReleaseRow) {
	for _, e := range events {
		rows = append(rows, e.ByService...)
	}
	return rows[:min(len(rows), limit)]
}

// serviceRows describes each service of a release. Services share a row only if theirs would be equal.
func (n *Namer) serviceRows(ctx context.Context, e Event, o history.ChangeResult) (rows []report.ReleaseRow) {
	for _, part := range o.ByService {
		row := n.Row(ctx, e, part)
		equal := slices.IndexFunc(rows, func(other report.ReleaseRow) bool {
			return other.State == row.State && other.Description(report.LongestSubject) == row.Description(report.LongestSubject)
		})
		if equal < 0 {
			rows = append(rows, row)
			continue
		}
		rows[equal].Services = append(rows[equal].Services, row.Services...)
	}
	return rows
}

// Row describes a release for a table. The event supplies the revision, and the other columns if the release has changed no Unit.
func (n *Namer) Row(ctx context.Context, e Event, o history.ChangeResult) report.ReleaseRow {
	row := report.ReleaseRow{Revision: e.Revision, State: o.State, Prefix: e.What}
	if len(o.Units) > 0 {
		e = n.describer.eventOf(o.Start)
		n.describe(ctx, &row, o.Change, e)
	}
	row.Services = slices.Clone(o.ServiceNames)
	row.Time = e.Time
	row.By = n.describer.Redact(e.By)
	row.Prefix = n.describer.Redact(row.Prefix)
	row.Suffix = n.describer.Redact(row.Suffix)
	return row
}

// describe sets the names of a row and the words around them. start is the event that began the change.
func (n *Namer) describe(ctx context.Context, row *report.ReleaseRow, c history.Change, start Event) {
	row.Prefix = ""
	row.Names = n.newNames(ctx, c)
	if c.Restoring != nil {
		row.Prefix = "rollback to "
		row.Suffix = ": " + cmp.Or(c.Restoring.Reason, "no reason given")
		if len(row.Names) == 0 {
			row.Prefix += "revision " + report.Abbreviate(c.Restoring.Target)
		}
		return
	}
	kept := slices.IndexFunc(c.Units, func(u history.ChangedUnit) bool { return u.To.Exists() })
	if kept < 0 {
		row.Prefix = "deletion of " + wording.Some(c.UnitNames(), 3)
		return
	}
	if isHotfix(c) {
		row.Suffix = " (hotfix)"
	}
	if slices.ContainsFunc(row.Names, func(name report.ReleaseName) bool { return name.Version != "" || name.Subject != "" }) {
		return
	}
	// Only documents have changed, or the last change of the files was not found. The deployed commit need not be the one with the edit.
	promoted, _ := c.After.Origins.Of(c.Units[kept].Name) // empty if the record is invalid
	deployed := cmp.Or(cmp.Or(row.Names...).Revision, start.Source, promoted.Document)
	if deployed == "" {
		row.Prefix = "changes to " + wording.Some(c.UnitNames(), 3)
		return
	}
	row.Prefix = "changes up to "
	row.Names = []report.ReleaseName{{Revision: deployed}}
	if commit, stored := n.describer.Environments.Store.Stored(deployed); stored {
		row.Names[0].Subject = n.describer.Redact(commit.Title())
	}
}

// newNames returns the names of the changed Units that have a new version or new files.
func (n *Namer) newNames(ctx context.Context, c history.Change) (names []report.ReleaseName) {
	for _, u := range c.Units {
		from, to := n.Name(ctx, u.From), n.Name(ctx, u.To)
		switch {
		case to.Version != "" && to.Version != from.Version:
			names = append(names, to)
		case to.Revision != "" && to.Revision != from.Revision:
			names = append(names, to.Commit())
		}
	}
	return names
}

// isHotfix reports whether a change began with the promotion of a hotfix.
func isHotfix(c history.Change) bool {
	records := origin.RecordsAt(c.Start)
	if c.Before != nil && records.SameLast(c.Before.Commit) {
		return false
	}
	record, _ := records.Promoted() // nil if it is invalid
	return record != nil && record.Selection.Hotfix
}
