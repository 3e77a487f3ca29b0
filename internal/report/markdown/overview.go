package markdown

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// Overview renders the table of Units by environment for a job summary. Rows with flags are omitted last.
func Overview(overview report.Overview, now time.Time, o Options) Topic {
	var p page
	for _, grid := range overview.WithLeftOutBehind().Grids(report.GridColumns) {
		p.sections = append(p.sections, gridSection(grid, now, o.site()))
	}
	remarks := section{name: "remark"}
	for _, remark := range overview.Remarks() {
		text := "\n" + prose.Text(shorten(remark.Text, 2000)) + "\n"
		for _, item := range slices.Concat(remark.Warnings, remark.Items(true)) {
			text += "- " + codeSpan(shorten(item, 1000)) + "\n"
		}
		remarks.parts = append(remarks.parts, part{text, rankWaiting})
	}
	p.sections = append(p.sections, remarks, advice(overview, o))
	return newTopic("", "Status of each Unit", p, o.limit(SummaryLimit))
}

// advice lists the next step of each environment, with the reasons of the Units that need an operator.
func advice(overview report.Overview, o Options) section {
	style, o := prose, o.recordingRuns()
	if o.Workflow.Generated {
		style = o.advising(prose)
	}
	s := section{name: "next step", open: "\n#### Next steps\n\n"}
	for _, e := range overview {
		for _, step := range style.NextSteps(e) {
			s.parts = append(s.parts, part{"- " + inline(e.Name) + ": " + o.withCommandLines(step, "  ") + "\n", rankAttention})
		}
		for _, u := range e.Units {
			if u.NeedsOperator() {
				s.parts = append(s.parts, part{"  - " + prose.Trouble(u) + "\n", rankWaiting})
			}
		}
	}
	return s
}

func gridSection(grid report.Grid, now time.Time, links site) section {
	columns := []string{"Unit"}
	for _, name := range grid.Environments {
		columns = append(columns, inline(name))
	}
	s := newTable(columns...)
	for _, row := range grid.Rows {
		cells := []string{cellCode(row.Unit)}
		rank := rankUnchanged
		for _, u := range row.Cells {
			_, age := u.Cell(now)
			version, flags := links.release(u.Release()), phrase.Flags(u.CellFlags())
			if age != "" {
				age += " ago"
			}
			if flags != "" {
				flags = bold(flags)
				rank = rankAttention
			}
			cells = append(cells, cmp.Or(strings.TrimSpace(version+" "+age+" "+flags), "–"))
		}
		s.addRow(rank, cells...)
	}
	return s
}
