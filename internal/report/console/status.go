package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// status returns the report of one environment: its Units with their details, and then the next promotion.
func (s Screen) status(e report.EnvironmentStatus) []Line {
	limit, _ := s.fitSubjects(func(limit int) int { return s.units(e, limit).width() })
	lines := s.units(e, limit).lines()
	if len(e.Units) == 0 {
		lines = []Line{{spans: []span{{text, e.Name + " has no Units."}}}}
	}
	remarks := e.Promotion.Remarks(e.Name)
	if e.Undeployed != nil && e.Undeployed.Error != "" {
		// Only the error needs a remark. Undeployed changes are listed in the details of their Units.
		remarks = append(e.Undeployed.Remarks(e.Name), remarks...)
	}
	if s.Brief {
		return slices.Concat(lines, s.remarks(remarks), []Line{{}})
	}
	return slices.Concat([]Line{{}}, lines, s.remarks(remarks), []Line{{}})
}

// units returns the table of one environment.
func (s Screen) units(e report.EnvironmentStatus, subjectLimit int) table {
	t := table{head: []string{"STATE", "UNIT", "VERSION", "LAST RUN"}, dense: s.Brief}
	if s.Brief {
		t.head[2] = "RELEASE"
	}
	stopped := stoppedUnits(e)
	for _, u := range slices.SortedFunc(slices.Values(e.Units), func(a, b report.UnitOverview) int { return report.ByStack(a.Unit, b.Unit) }) {
		version, age := u.Cell(s.Now)
		if s.Brief && u.Deployed != nil {
			version = u.Deployed.Release.Shortened(subjectLimit).String()
		}
		if age != "" {
			age += " ago"
		}
		t.rows = append(t.rows, row{unit: u.Unit, below: s.details(u, stopped), cells: [][]span{
			stateOf(u), {{text, oneLine(u.Unit)}}, {{text, cmp.Or(oneLine(version), "-")}}, {{text, cmp.Or(age, "-")}}}})
	}
	return t
}

// stateOf returns the STATE cell of a Unit: its most urgent flag, or else its state. For a clean or materialized Unit, HELD or UNDEPLOYED
// replaces the state. Any other Unit that a hold freezes gets HELD in addition, as in "FAILED,HELD".
func stateOf(u report.UnitOverview) []span {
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

// stoppedUnits returns the Units that need an operator before their consumers can run.
func stoppedUnits(e report.EnvironmentStatus) reason.Stopped {
	causes := map[report.Flag]reason.Stop{report.FlagFailed: reason.StopFailed, report.FlagBlocked: reason.StopBlocked,
		report.FlagLocked: reason.StopLocked, report.FlagUnfinished: reason.StopUnfinished}
	stopped := reason.Stopped{}
	for _, u := range e.Units {
		if u.NeedsOperator() {
			stopped[u.Unit] = causes[u.Shown()]
		}
	}
	return stopped
}

// details returns the lines below a Unit. stopped is the result of stoppedUnits.
func (s Screen) details(u report.UnitOverview, stopped reason.Stopped) (lines []Line) {
	for _, d := range u.Details {
		body := span{text, d.Text}
		if s.Brief {
			body.text = cmp.Or(d.Reason.Plain(stopped), d.Brief, d.Text)
		}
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
		items := remark.Items(s.Brief)
		for _, item := range items[:min(len(items), mostItems)] {
			lines = append(lines, s.paragraph(indent, span{text, item})...)
		}
		if more := len(items) - mostItems; more > 0 {
			lines = append(lines, s.paragraph(indent, span{muted, fmt.Sprintf("... and %d more; --output json lists all", more)})...)
		}
		for _, item := range remark.Warnings {
			if s.Brief { // the sentence has the cause
				item = strings.TrimPrefix(item, report.LabelHeld+" ")
			}
			lines = append(lines, s.paragraph(indent, span{warning, item})...)
		}
	}
	return lines
}
