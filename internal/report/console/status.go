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
	if e.Undeployed != nil && e.Undeployed.Error != "" {
		// Only the error needs a remark. Undeployed changes are listed in the details of their Units.
		remarks = append(e.Undeployed.Remarks(e.Name), remarks...)
	}
	return slices.Concat([]Line{{}}, lines, s.remarks(remarks), []Line{{}})
}

// stateOf returns the STATE cell of a Unit: its most urgent flag, or else its state. For a clean or materialized Unit, HELD or UNDEPLOYED
// replaces the state. Any other Unit that a hold freezes gets HELD in addition, as in "FAILED,HELD".
func stateOf(u report.UnitStatus) []span {
	state := span{wordRole(string(u.State), ""), string(u.State)}
	if flag := u.Shown(); flag != "" {
		state = flagLabel(flag)
	}
	if u.Has(report.FlagHeld) && u.Shown() != report.FlagHeld {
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
