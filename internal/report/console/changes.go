package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Changes returns the status of all environments for a terminal: the table of services, the changes that are not live everywhere, and
// the problems that those do not show. It is empty if no environment has anything to show.
func (s Screen) Changes(changes report.Changes, overview report.Overview) string {
	var lines []Line
	for _, t := range s.serviceTables(changes.Cells) {
		lines = append(append(lines, Line{}), t.lines()...)
	}
	pending, shown := s.pendingChanges(changes)
	if len(pending) > 0 {
		lines = append(append(lines, Line{}), pending...)
	}
	for _, e := range overview {
		for _, u := range e.Units {
			isShown := func(p report.Place) bool {
				return p.State == report.ChangeFailed && p.Environment == e.Name && p.Units[0] == u.Unit && !u.Has(report.FlagLocked)
			}
			if u.NeedsOperator() && !slices.ContainsFunc(shown, isShown) {
				lines = append(lines, s.incident(e.Name, u, stoppedUnits(e))...)
			}
		}
	}
	if lines = append(lines, s.remarks(overview.Obstacles())...); len(lines) == 0 {
		return ""
	}
	if changes.Revision != "" {
		lines = append(append(lines, Line{}), s.paragraph(span{}, span{text, reachOf(changes, len(pending) > 0)})...)
	}
	return s.render(lines[1:]) // each part begins with an empty line
}

// reachOf says which changes were looked at.
func reachOf(changes report.Changes, listsSome bool) string {
	subject := "All changes"
	if listsSome {
		subject = "All other changes"
	}
	if !changes.Complete {
		subject += " of the last " + wording.Count(changes.Searched, "commit")
	}
	sentence := fmt.Sprintf("%s up to %s at %s are live", subject, changes.Branch, report.Abbreviate(changes.Revision))
	if slices.ContainsFunc(changes.Cells, func(c report.Cell) bool { return c.Flag == report.FlagMaterialized }) {
		sentence += " or published"
	}
	return sentence + "."
}

// serviceTables puts as many environments side by side as fit the screen, with shorter commits if that helps.
func (s Screen) serviceTables(cells []report.Cell) (tables []table) {
	var environments []string
	for _, c := range cells {
		environments = lists.AppendNew(environments, c.Environment)
	}
	tooWide := func(t table) bool { return s.Width > 0 && t.width() > s.Width }
	for columns := len(environments); columns > 0; columns-- {
		for _, digits := range []int{12, 7} {
			tables = nil
			for group := range slices.Chunk(environments, columns) {
				tables = append(tables, s.serviceTable(cells, group, digits))
			}
			if !slices.ContainsFunc(tables, tooWide) {
				return tables
			}
		}
	}
	return tables
}

func (s Screen) serviceTable(cells []report.Cell, environments []string, digits int) table {
	t := table{head: []string{"SERVICE"}, dense: true}
	for _, name := range environments {
		t.head = append(t.head, strings.ToUpper(name))
	}
	for _, c := range slices.SortedStableFunc(slices.Values(cells), func(a, b report.Cell) int { return cmp.Compare(a.Service, b.Service) }) {
		column := slices.Index(environments, c.Environment)
		if column < 0 {
			continue
		}
		if len(t.rows) == 0 || t.rows[len(t.rows)-1].unit != c.Service {
			absent := slices.Repeat([][]span{{{text, "-"}}}, len(environments))
			t.rows = append(t.rows, row{unit: c.Service, cells: append([][]span{{{text, oneLine(c.Service)}}}, absent...)})
		}
		t.rows[len(t.rows)-1].cells[column+1] = s.serviceCell(c, digits)
	}
	return t
}

// serviceCell names what a service runs, such as "#9+#14 5m BEHIND".
func (s Screen) serviceCell(c report.Cell, digits int) []span {
	var names []string
	for _, change := range c.Runs {
		names = append(names, change.Name(digits))
	}
	if len(names) > 3 {
		names = []string{names[0], "…", names[len(names)-1]}
	}
	words := strings.Join(names, "+")
	if !c.Time.IsZero() {
		words = cmp.Or(words, "ran") + " " + report.Age(s.Now.Sub(c.Time))
	}
	if c.Flag == "" {
		return []span{{text, cmp.Or(words, "-")}}
	}
	flag := flagLabel(c.Flag)
	if c.Flag == report.FlagMaterialized {
		flag.text = strings.ToUpper(string(report.ChangePublished))
	}
	return []span{{text, strings.TrimLeft(words+" ", " ")}, flag}
}

// A pendingChange is a change that some services lack somewhere.
type pendingChange struct {
	change report.Change
	report.ServiceGroup
}

// pendingChanges lists the changes that are not live everywhere, by service and oldest first. It also returns the places that it shows.
func (s Screen) pendingChanges(changes report.Changes) (lines []Line, shown []report.Place) {
	var all []pendingChange
	for _, c := range slices.Backward(append([]report.Change{changes.Other}, changes.Commits...)) {
		c.Places = slices.DeleteFunc(slices.Clone(c.Places), func(p report.Place) bool { return !p.State.Pending() })
		for _, group := range c.ByService(changes.Environments) {
			all = append(all, pendingChange{c, group})
		}
	}
	slices.SortStableFunc(all, func(a, b pendingChange) int { return cmp.Compare(a.Services[0], b.Services[0]) })
	var steps [][]placeLine
	width := 0
	for _, p := range all {
		steps = append(steps, s.placeLines(p.Places))
		for _, line := range steps[len(steps)-1] {
			width = max(width, min(sanitize.Width(line.environments), longestEnvironments))
		}
	}
	for i, p := range all {
		name := "other changes"
		if p.change.Commit != "" {
			name = report.ReleaseName{Revision: p.change.Commit, Subject: p.change.Title}.Shortened(report.LongestSubject).String()
		}
		lines = append(lines, s.paragraph(span{}, span{text, wording.Some(p.Services, 3) + ": " + name})...)
		shown = append(shown, p.Places...)
		if sharesSteps := i+1 < len(all) && slices.Equal(all[i+1].Services, p.Services) && slices.Equal(steps[i+1], steps[i]); sharesSteps {
			continue
		}
		for _, line := range steps[i] {
			lead := fmt.Sprintf("  %-*s  ", width, line.environments)
			if len(line.environments) > width {
				lines = append(lines, s.paragraph(span{text, "  "}, span{muted, line.environments})...)
				lead = strings.Repeat(" ", width+4)
			}
			lines = append(lines, s.paragraph(span{muted, lead}, span{text, line.words})...)
		}
	}
	return lines, shown
}

// longestEnvironments limits the columns of the environments before a state. A longer list gets a line of its own.
const longestEnvironments = 24

// A placeLine is the state of a change in the environments that share it.
type placeLine struct{ environments, words string }

func (s Screen) placeLines(places []report.Place) (lines []placeLine) {
	style := phrase.Plain()
	style.Run = remedy.Remedy.Short
	ago := func(at time.Time) string { return report.Age(s.Now.Sub(at)) + " ago" }
	for _, p := range places {
		if p.State == "" {
			continue
		}
		p.By = report.ParseActor(p.By).Name
		words := style.Place(p, ago)
		if p.Failure != nil && p.Failure.Dirty {
			lines = append(lines, placeLine{p.Environment, words}, placeLine{words: "changed: " + p.Failure.Impact()})
			continue
		}
		if same := lists.Find(lines, func(l placeLine) bool { return l.words == words }); same != nil {
			same.environments += ", " + p.Environment
		} else {
			lines = append(lines, placeLine{p.Environment, words})
		}
	}
	return lines
}
