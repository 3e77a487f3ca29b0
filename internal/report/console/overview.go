package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Overview returns the tables of Units by environment, the Units that need an operator, and the remarks. Unless it is empty, the
// text ends with an empty line.
func (s Screen) Overview(overview report.Overview) string {
	var lines []Line
	for _, t := range s.grids(overview) {
		lines = append(lines, Line{})
		lines = append(lines, t.lines()...)
	}
	for _, e := range overview {
		for _, u := range e.Units {
			if u.NeedsOperator() {
				title := Line{spans: append(stateOf(u), span{text, " " + oneLine(u.Unit) + " in " + e.Name})}
				lines = append(lines, Line{}, title)
				lines = append(lines, s.details(u)...)
			}
		}
	}
	lines = append(lines, s.remarks(overview.Remarks())...)
	lines = append(lines, Line{})
	var b strings.Builder
	for _, line := range lines[1:] { // each part begins with an empty line
		b.WriteString(line.layout(stream{colour: s.Colour}.paint) + "\n")
	}
	return b.String()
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
func (s Screen) cell(u *report.UnitStatus) []span {
	version, age, flags := u.Cell(s.Now)
	deployed := oneLine(version + " " + age)
	if flags == "" {
		return []span{{text, cmp.Or(deployed, "-")}}
	}
	var cell []span
	before := strings.TrimLeft(deployed+" ", " ")
	for flag := range strings.SplitSeq(flags, ",") {
		cell = append(cell, span{text, before}, flagLabel(report.Flag(flag)))
		before = ","
	}
	return cell
}
