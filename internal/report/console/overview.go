package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Overview returns the tables of Units by environment, the Units that need an operator, and the remarks. Unless it is empty or brief, the
// text ends with an empty line.
func (s Screen) Overview(overview report.Overview) string {
	if s.Brief {
		overview = overview.WithLeftOutBehind()
	}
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
	if !s.Brief || len(lines) == 0 {
		lines = append(lines, Line{})
	}
	return s.render(lines[1:]) // each part begins with an empty line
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

// grid returns one table with the longest subjects that fit: beside their commits, or else on a second line.
func (s Screen) grid(grid report.Grid) table {
	beside := func(limit int) table { return s.gridWith(grid, subjects{limit: limit}) }
	below := func(limit int) table { return s.gridWith(grid, subjects{limit: limit, below: true}) }
	if limit, fits := s.fitSubjects(func(limit int) int { return beside(limit).width() }); fits || !s.Brief {
		return beside(limit)
	}
	limit, _ := s.fitSubjects(func(limit int) int { return below(limit).width() })
	return below(limit)
}

// subjects is the length and position of the commit subjects in a table.
type subjects struct {
	limit int
	below bool
}

func (s Screen) gridWith(grid report.Grid, layout subjects) table {
	t := table{head: []string{"UNIT"}, dense: s.Brief}
	for _, name := range grid.Environments {
		t.head = append(t.head, strings.ToUpper(name))
	}
	for _, r := range grid.Rows {
		first := [][]span{{{text, oneLine(r.Unit)}}}
		second := make([][]span, len(t.head))
		for i, u := range r.Cells {
			name := u.Release().Shortened(layout.limit)
			if layout.below && name.Version == "" && name.Subject != "" {
				second[i+1] = []span{{muted, oneLine(sanitize.Quote(name.Subject))}}
				name.Subject = ""
			}
			first = append(first, s.cell(u, name))
		}
		t.rows = append(t.rows, row{unit: r.Unit, cells: first})
		if length(slices.Concat(second...)) > 0 {
			t.rows = append(t.rows, row{unit: r.Unit, cells: second})
		}
	}
	return t
}

// cell returns the version, age and flags of a Unit, which may be nil. In a brief report, name replaces the version.
func (s Screen) cell(u *report.UnitOverview, name report.ReleaseName) []span {
	version, age := u.Cell(s.Now)
	if s.Brief {
		version = name.String()
	}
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
