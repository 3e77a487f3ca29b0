package markdown

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// effectColumns are the titles of the table's second column.
var effectColumns = map[phrase.Subject]string{phrase.Plan: "Will", phrase.Deployment: "Result", phrase.DriftCheck: "A repair would"}

// linkedRows limits the rows of a table with links, which would otherwise leave no room for the plans. A small page has a lower limit:
// each such row needs about linkedRowSize bytes.
const (
	linkedRows    = 100
	linkedRowSize = 300
)

// A column is a title, and the function that returns its cell for a Unit.
type column struct {
	title string
	cell  func(report.UnitResult) string
}

// table has a row for each Unit that does something.
func (l layout) table(units []report.UnitResult) section {
	return l.unitTable(l.rows(units), column{effectColumns[l.groups.Subject], l.effectCell}, column{"Because", l.because},
		column{"Drifted since", l.drift.age})
}

// unitTable returns a table of Units with further columns. It omits a column whose cells are all empty.
func (l layout) unitTable(rows []report.UnitResult, columns ...column) section {
	columns = slices.DeleteFunc(columns, func(c column) bool {
		return !slices.ContainsFunc(rows, func(u report.UnitResult) bool { return c.cell(u) != "" })
	})
	titles := []string{"Unit"}
	for _, c := range columns {
		titles = append(titles, c.title)
	}
	t := newTable(titles...)
	for _, u := range rows {
		cells := []string{l.unitCell(u, len(rows))}
		for _, c := range columns {
			cells = append(cells, c.cell(u))
		}
		t.addRow(rowRank(u), cells...)
	}
	return t
}

// documentURL returns the address of a Unit's document, or of the line that lists its Stack. It is "" if there is none.
func (l layout) documentURL(u report.UnitResult) string {
	address := l.blob(cmp.Or(u.Document, u.Position.File))
	if address == "" || u.DocumentLine == 0 {
		return address
	}
	return address + "#L" + strconv.Itoa(u.DocumentLine)
}

// unitCell names a Unit and its directory in a table with a number of rows, and links to the Unit's document.
func (l layout) unitCell(u report.UnitResult, rows int) string {
	name := cellCode(shorten(u.Unit, 300))
	if rows <= min(linkedRows, l.Limit/linkedRowSize) {
		name = link(name, l.documentURL(u))
	}
	if u.SourceDir != "" && u.SourceDir != "." {
		name += " " + cellCode(shorten(u.SourceDir, 300))
	}
	return name
}

// effectCell returns a Unit's effect, in bold if the Unit fails, loses resources or has no plan.
func (l layout) effectCell(u report.UnitResult) string {
	if rank := rowRank(u); rank == rankFailed || rank == rankDestroyed || u.Unplanned() {
		return bold(l.effect(u))
	}
	return l.effect(u)
}

func (l layout) rows(units []report.UnitResult) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool { return !l.hasRow(u) })
}

func (l layout) effect(u report.UnitResult) string {
	if l.groups.Subject == phrase.Deployment {
		return cell.Result(u, l.groups.Of(u))
	}
	return phrase.Will(u)
}

// because returns the reason in a Unit's row. A new release is the whole reason why a Unit was applied.
func (l layout) because(u report.UnitResult) string {
	reason := l.advising(cell).Because(l.withRecoverySteps(u))
	if l.groups.Subject != phrase.Deployment || u.Release.String() == "" {
		return reason
	}
	release := "new release " + l.site().release(u.Release)
	if l.run.Operation == report.OpRollback {
		release = "back to " + l.site().release(u.Release)
	}
	if u.Outcome == report.Applied && u.State != report.Wait {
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
	case u.Is(report.Failed), u.NeedsRecovery():
		return rankFailed
	case phrase.IsDestructive(u):
		return rankDestroyed
	case u.Is(report.Skipped), u.Is(report.Waiting) && !u.Unplanned():
		return rankWaiting
	}
	return rankAttention
}

// arrange sorts Units so that failures come first, and then causes before their effects. The depth of a Unit is the length of the longest
// chain of changing producers that leads to it, so the Units that the user edited have depth 0.
func arrange(units []report.UnitResult) []report.UnitResult {
	var changing graph.Graph
	for _, u := range units {
		if !u.Is(report.Unchanged) || u.OnlyPublished() || u.MayPublish() {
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
