package markdown

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
)

// A planView is a Unit's plan as a page shows it: one code block with the distinct changes, and then one for each repeated change.
// plan_cut.go fits it into less room.
type planView struct {
	// whole is the Markdown of the uncut plan.
	whole string
	// condensed has all entries, with less unchanged text and shorter lists of addresses.
	condensed []planEntry
	language  string
}

// A planEntry is a block of a plan with its rendered text.
type planEntry struct {
	plantext.Group
	// code is the content of its code block. others is the Markdown list of the other resources of a repeated change.
	code, others string
}

// namedInGroup limits the addresses of a repeated change in a plan that does not fit.
const namedInGroup = 10

func newPlanView(u report.UnitResult) planView {
	plan := plantext.Read(u.Kind, u.PlanText)
	language, format := "diff", plantext.Line.Diff
	if plan.Plain {
		language, format = "text", func(l plantext.Line) string { return l.Text }
	}
	var whole, condensed []planEntry
	for _, g := range plan.Groups() {
		code, others := joinLines(g.Lines, format), addressSpans(g.Others)
		whole = append(whole, planEntry{g, code, wording.List(others)})
		if g.Role == plantext.Resource {
			code = joinLines(plantext.Condense(g.Lines), format)
		}
		condensed = append(condensed, planEntry{g, code, wording.Some(others, namedInGroup)})
	}
	return planView{whole: renderEntries(whole, language), condensed: condensed, language: language}
}

func joinLines(lines []plantext.Line, format func(plantext.Line) string) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(format(line))
		b.WriteByte('\n')
	}
	return strings.Trim(b.String(), "\n")
}

func addressSpans(addresses []string) (spans []string) {
	for _, address := range addresses {
		spans = append(spans, codeSpan(shorten(address, 300)))
	}
	return spans
}

func renderEntries(entries []planEntry, language string) string {
	var distinct, paragraphs []string
	for _, e := range entries {
		if !e.isRepeated() {
			distinct = append(distinct, e.code)
			continue
		}
		title := bold(fmt.Sprintf("%d resources have the same changed lines:", len(e.Others)+1))
		paragraphs = append(paragraphs, title+"\n", fenced(e.code, language), "Also in "+e.others+".\n")
	}
	if len(distinct) > 0 {
		paragraphs = slices.Insert(paragraphs, 0, fenced(strings.Join(distinct, "\n\n"), language))
	}
	return strings.Join(paragraphs, "\n")
}

func (e planEntry) isRepeated() bool { return len(e.Others) > 0 }

// addresses returns the resources that have the entry's change.
func (e planEntry) addresses() []string {
	if e.Role != plantext.Resource {
		return nil
	}
	return append([]string{e.Address}, e.Others...)
}

// repeats returns the set of the addresses whose change the plan shows for another resource.
func (v planView) repeats() map[string]bool {
	set := map[string]bool{}
	for _, e := range v.condensed {
		for _, address := range e.Others {
			set[address] = true
		}
	}
	return set
}
