package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// status returns the report of one environment: its Units with their details, and then the next promotion.
func (s Screen) status(e report.EnvironmentStatus) []Line {
	t := table{head: []string{"STATE", "UNIT", "VERSION", "LAST RUN"}}
	units := slices.SortedFunc(slices.Values(e.Units), func(a, b report.UnitStatus) int { return report.ByStack(a.Unit, b.Unit) })
	for _, u := range units {
		version, age, _ := u.Cell(s.Now)
		if age != "" {
			age += " ago"
		}
		t.rows = append(t.rows, row{unit: u.Unit, below: s.details(u), cells: [][]span{
			stateOf(u), {{text, oneLine(u.Unit)}}, {{text, cmp.Or(oneLine(version), "-")}}, {{text, cmp.Or(age, "-")}}}})
	}
	lines := t.lines()
	if len(units) == 0 {
		lines = []Line{{spans: []span{{text, e.Name + " has no Units."}}}}
	}
	remarks := e.Promotion.Remarks(e.Name)
	if e.Undeployed != nil && e.Undeployed.Error != "" { // its changes are below their Units
		remarks = append(e.Undeployed.Remarks(e.Name), remarks...)
	}
	return slices.Concat([]Line{{}}, lines, s.remarks(remarks), []Line{{}})
}

// stateOf returns the label of a Unit's row: its most urgent flag, or else its state. A Unit that a hold freezes also gets HELD.
func stateOf(u report.UnitStatus) []span {
	state := span{wordRole(string(u.State), ""), string(u.State)}
	urgent := []report.Flag{report.FlagRunning, report.FlagLocked, report.FlagFailed, report.FlagBlocked, report.FlagUnfinished}
	settled := u.State == report.Clean || u.State == report.Materialized
	switch i := slices.IndexFunc(urgent, func(flag report.Flag) bool { return u.Has(flag) }); {
	case u.State == report.Invalid: // no flag replaces this state
	case i >= 0:
		state = flagLabel(urgent[i])
	case settled && u.Has(report.FlagHeld):
		return []span{flagLabel(report.FlagHeld)}
	case settled && u.Has(report.FlagUndeployed):
		state = flagLabel(report.FlagUndeployed)
	}
	if u.Has(report.FlagHeld) {
		return []span{state, {text, ","}, flagLabel(report.FlagHeld)}
	}
	return []span{state}
}

func flagLabel(flag report.Flag) span {
	r := warning
	switch flag {
	case report.FlagFailed, report.FlagBlocked, report.FlagUnfinished, report.FlagLocked:
		r = failure
	case report.FlagPending, report.FlagRunning, report.FlagBehind:
		r = focus
	case report.FlagMaterialized:
		r = success
	}
	return span{r, strings.ToUpper(string(flag))}
}

// details returns the lines below a Unit.
func (s Screen) details(u report.UnitStatus) (lines []Line) {
	for _, d := range u.Details {
		body := span{text, d.Text}
		if d.Kind == "next" {
			body.role = label
		}
		lines = append(lines, s.paragraph(span{muted, fmt.Sprintf("    %-8s ", d.Kind)}, body)...)
	}
	return lines
}

// mostItems limits the list of a remark, so that a large release does not push the Units off the screen.
const mostItems = 20

// remarks returns the lines of the remarks, with an empty line before each remark.
func (s Screen) remarks(remarks []report.Remark) (lines []Line) {
	indent := span{text, "  "}
	for _, remark := range remarks {
		lines = append(lines, Line{})
		lines = append(lines, s.paragraph(span{}, span{text, remark.Text})...)
		for _, item := range remark.Items[:min(len(remark.Items), mostItems)] {
			lines = append(lines, s.paragraph(indent, span{text, item})...)
		}
		if more := len(remark.Items) - mostItems; more > 0 {
			lines = append(lines, s.paragraph(indent, span{muted, fmt.Sprintf("... and %d more; --output json lists all", more)})...)
		}
		for _, item := range remark.Warnings {
			lines = append(lines, s.paragraph(indent, span{warning, item})...)
		}
	}
	return lines
}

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
