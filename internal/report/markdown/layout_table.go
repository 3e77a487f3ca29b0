package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// effectColumns are the titles of the table's second column.
var effectColumns = map[phrase.Subject]string{phrase.Plan: "Will", phrase.Deployment: "Result", phrase.DriftCheck: "A repair would"}

// linkedRows limits the rows of a table with links, which would otherwise leave no room for the plans.
const linkedRows = 100

// table has a row for each Unit that does something. It has no column of reasons if they are all empty.
func (l layout) table(units []report.UnitResult) section {
	rows := l.rows(units)
	columns := []string{"Unit", effectColumns[l.subject]}
	if slices.ContainsFunc(rows, func(u report.UnitResult) bool { return l.because(u) != "" }) {
		columns = append(columns, "Because")
	}
	t := newTable(columns...)
	for _, u := range rows {
		effect := l.effect(u)
		if isRisky(u) || u.Unplanned() {
			effect = bold(effect)
		}
		t.addRow(rowRank(u), []string{l.unitCell(u, len(rows)), effect, l.because(u)}[:len(columns)]...)
	}
	return t
}

// unitCell names a Unit and its directory in a table with a number of rows, and links to the Unit's document.
func (l layout) unitCell(u report.UnitResult, rows int) string {
	name := cellCode(shorten(u.Unit, 300))
	if rows <= linkedRows {
		name = link(name, l.blob(cmp.Or(u.Document, u.Position.File)))
	}
	if u.SourceDir != "" && u.SourceDir != "." {
		name += " " + cellCode(shorten(u.SourceDir, 300))
	}
	return name
}

// isRisky reports whether a Unit has failed or loses resources.
func isRisky(u report.UnitResult) bool { return rowRank(u) <= rankDestroyed }

func (l layout) rows(units []report.UnitResult) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool { return !l.hasRow(u) })
}

// hasRow reports whether a Unit does something, or needs something done.
func (l layout) hasRow(u report.UnitResult) bool {
	switch {
	case l.subject == phrase.DriftCheck:
		return u.Outcome == report.Drifted
	case phrase.IsRemoved(u), u.Teardown():
		return true
	case u.Outcome == report.Unchanged:
		return l.subject == phrase.Deployment && u.Shown() == report.StillReady
	}
	return !phrase.IsIdle(u)
}

func (l layout) effect(u report.UnitResult) string {
	if l.subject == phrase.Deployment {
		return cell.Result(u)
	}
	return phrase.Will(u)
}

// because returns the reason in a Unit's row. A new release is the whole reason why a Unit was applied.
func (l layout) because(u report.UnitResult) string {
	reason := cell.Because(u)
	if since, known := l.drift.Since[u.Unit]; known {
		return strings.TrimPrefix(reason+"; it has differed since "+l.drift.age(since), "; ")
	}
	if l.subject != phrase.Deployment || u.Release.String() == "" {
		return reason
	}
	release := "new release " + l.site().release(u.Release)
	if u.Outcome == report.Applied && u.State != report.Wait && !u.Deferred {
		return release
	}
	return reason + " (" + release + ")"
}

// blob returns the URL of a file in the commit that the page is about, or "".
func (l layout) blob(file string) string {
	return l.site().blob(cmp.Or(l.run.SourceRevision, l.Checkout), file)
}

// rowRank returns the rank of a Unit's row.
func rowRank(u report.UnitResult) int {
	switch {
	case u.Outcome == report.Failed, u.Shown() == report.Stuck:
		return rankFailed
	case phrase.IsDestructive(u):
		return rankDestroyed
	case u.Outcome == report.Skipped, u.Outcome == report.Waiting && !u.Unplanned():
		return rankWaiting
	}
	return rankAttention
}

// arrange sorts Units so that failures come first, and then causes before their effects. The depth of a Unit is the length of the longest
// chain of changing producers that leads to it, so the Units that the user edited have depth 0.
func arrange(units []report.UnitResult) []report.UnitResult {
	var changing graph.Graph
	for _, u := range units {
		if u.Outcome != report.Unchanged {
			changing.Add(u.Unit, u.Producers...)
		}
	}
	depth := map[string]int{}
	for _, name := range changing.Order() {
		for _, producer := range changing.Producers(name) {
			depth[name] = max(depth[name], depth[producer]+1)
		}
	}
	level := func(u report.UnitResult) int {
		if rowRank(u) == rankFailed {
			return -1
		}
		return depth[u.Unit]
	}
	return slices.SortedStableFunc(slices.Values(units), func(a, b report.UnitResult) int {
		return cmp.Or(cmp.Compare(level(a), level(b)), cmp.Compare(rowRank(a), rowRank(b)))
	})
}
