package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// openLines limits the lines that the expanded plans without losses have together.
const openLines = 150

// overviewSize limits the list of addresses above a plan, in bytes, so that the plan starts on the same screen.
const overviewSize = 1500

// A unitPlan is a Unit with details to show.
type unitPlan struct {
	report.UnitResult
	view  planView
	lines int
	// fits is set for a plan without losses that has room to be expanded.
	fits bool
}

// plans has a section for each Unit with details. Destructive plans are expanded, and the shortest of the others while they have at most
// room lines together. The output of a deployment is no plan to review, so it stays collapsed.
func (l layout) plans(units []report.UnitResult, room int) section {
	s := section{name: "plan", open: "\n"}
	for _, p := range l.unitPlans(units, room) {
		title := codeHTML(p.Unit) + ": " + l.detailTitle(p.UnitResult)
		body := func(limit int) string {
			overview := p.overview(limit / 4)
			return overview + l.details(p.UnitResult, p.view, limit-len(overview))
		}
		switch {
		case phrase.IsDestructive(p.UnitResult):
			s.addElastic(rankDestroyed, expanded, title, body)
		case p.fits:
			s.addElastic(rankPlan, expanded, title, body)
		case phrase.IsDeployed(p.UnitResult):
			s.addElastic(rankPlan, folded, title, body)
		default:
			s.addElasticText(rankPlan, func(limit int) string {
				addresses := p.aboveFold(limit / 4)
				return addresses + folded(title, l.details(p.UnitResult, p.view, limit-len(addresses)))
			})
		}
	}
	return s
}

// unitPlans returns the Units that have details, and divides room among them.
func (l layout) unitPlans(units []report.UnitResult, room int) (plans []*unitPlan) {
	for _, u := range slices.DeleteFunc(l.rows(units), phrase.IsRemoved) {
		view := newPlanView(u)
		if whole := l.details(u, view, unlimited); whole != "" {
			plans = append(plans, &unitPlan{UnitResult: u, view: view, lines: visibleLines(whole)})
		}
	}
	for _, p := range slices.SortedStableFunc(slices.Values(plans), func(a, b *unitPlan) int { return cmp.Compare(a.lines, b.lines) }) {
		if !phrase.IsDestructive(p.UnitResult) && !phrase.IsDeployed(p.UnitResult) {
			room -= p.lines
			p.fits = room >= 0
		}
	}
	return plans
}

// overview lists the plan's resources in about limit bytes, for the start of its section. A short plan is its own overview, and gets none.
func (p *unitPlan) overview(limit int) string {
	list := changedResources(p.distinct(), min(limit, overviewSize))
	if list == "" || visibleLines(p.view.whole) <= openLines {
		return ""
	}
	return list + "\n"
}

// aboveFold names the plan's resources in about limit bytes. It is a paragraph, because a list would look like the content of the folded
// section before it.
func (p *unitPlan) aboveFold(limit int) string {
	items := resourcesByAction(p.distinct(), min(limit, overviewSize))
	if len(items) == 0 || !showsPlan(p.UnitResult) {
		return ""
	}
	return "\n" + codeSpan(shorten(p.Unit, 300)) + ": " + strings.Join(items, "; ") + ".\n\n"
}

// distinct returns the Unit with only the first resource of each repeated update. The counts stay.
func (p *unitPlan) distinct() report.UnitResult {
	u, repeats := p.UnitResult, p.view.repeats()
	u.Changes.Resources = slices.DeleteFunc(slices.Clone(u.Changes.Resources), func(r driver.ResourceChange) bool { return repeats[r.Address] && !r.Hook })
	return u
}

// visibleLines counts the lines of Markdown, apart from code fences.
func visibleLines(text string) (n int) {
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "```") {
			n++
		}
	}
	return n
}
