package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Overview returns the status of all environments for a pipe: the tables of Units by environment, the Units that need an operator, and
// the remarks. Unless it is empty, the text ends with an empty line.
func (s Screen) Overview(overview report.Overview) string {
	var lines []Line
	for _, t := range s.grids(overview) {
		lines = append(lines, Line{})
		lines = append(lines, t.lines()...)
	}
	for _, e := range overview {
		stopped := stoppedUnits(e)
		for _, u := range e.Units {
			if u.NeedsOperator() {
				lines = append(lines, s.incident(e.Name, u, stopped)...)
			}
		}
	}
	lines = append(lines, s.remarks(overview.Remarks())...)
	return s.render(append(lines, Line{})[1:]) // each part begins with an empty line
}

// incident describes a Unit that needs an operator.
func (s Screen) incident(environment string, u report.UnitOverview, stopped reason.Stopped) []Line {
	title := " " + oneLine(u.Unit) + " in " + environment
	var repeated []string // the details that the title or the remarks have
	if s.Brief {
		repeated = []string{"hold", "lift", "pushed"}
	}
	failed := u.State == report.Ready && !u.Has(report.FlagLocked) && u.Failure != nil && u.Failure.Outcome == records.AttemptFailed
	if s.Brief && failed {
		title += ", " + report.Age(s.Now.Sub(u.Failure.Time)) + " ago"
		if u.Failure.Step != "" {
			title += " (step: " + oneLine(u.Failure.Step) + ")"
		}
		repeated = append(repeated, "reason", "attempt")
	}
	u.Details = slices.DeleteFunc(slices.Clone(u.Details), func(d report.Detail) bool { return slices.Contains(repeated, d.Kind) })
	return append([]Line{{}, {spans: append(stateOf(u), span{text, title})}}, s.details(u, stopped)...)
}

// grids returns the tables of the overview. It puts as many environments side by side as fit the screen, but at least two.
func (s Screen) grids(overview report.Overview) (tables []table) {
	tooWide := func(t table) bool { return s.Width > 0 && t.width() > s.Width }
	for columns := report.GridColumns; columns >= 2; columns-- {
		tables = nil
		for _, grid := range overview.Grids(columns) {
			tables = append(tables, s.grid(grid))
		}
		if !slices.ContainsFunc(tables, tooWide) {
			break
		}
	}
	return tables
}

func (s Screen) grid(grid report.Grid) table {
	t := table{head: []string{"UNIT"}}
	for _, name := range grid.Environments {
		t.head = append(t.head, strings.ToUpper(name))
	}
	for _, r := range grid.Rows {
		cells := [][]span{{{text, oneLine(r.Unit)}}}
		for _, u := range r.Cells {
			cells = append(cells, s.cell(u))
		}
		t.rows = append(t.rows, row{unit: r.Unit, cells: cells})
	}
	return t
}

// cell returns the version, age and flags of a Unit, which may be nil.
func (s Screen) cell(u *report.UnitOverview) []span {
	version, age := u.Cell(s.Now)
	deployed := oneLine(version + " " + age)
	flags := u.CellFlags()
	if len(flags) == 0 {
		return []span{{text, cmp.Or(deployed, "-")}}
	}
	var cell []span
	before := strings.TrimLeft(deployed+" ", " ")
	for _, flag := range flags {
		cell = append(cell, span{text, before}, flagLabel(flag))
		before = ","
	}
	return cell
}
