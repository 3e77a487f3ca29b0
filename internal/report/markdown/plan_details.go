package markdown

import (
	"fmt"
	"html"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Errors and plans of up to shortPlan lines are expanded, until the page has expandedLines of them.
const (
	shortPlan     = 50
	expandedLines = 200
)

// details renders each Unit's plan. Long ones are collapsed.
func (p planPage) details(results []report.UnitResult) section {
	d := section{name: "plan", open: "\n#### Details\n\n"}
	var detailed int
	for _, u := range results {
		if planRank(u) != rankUnchanged {
			detailed++
		}
	}
	share := max(1500, p.limit*3/5/max(1, detailed)) // the Units share three fifths of the page
	room := expandedLines
	for _, u := range results {
		body := p.unitDetails(u, share)
		if planRank(u) == rankUnchanged || body == "\n" {
			continue
		}
		text := folded(codeHTML(u.Unit)+": "+detailTitle(u), body)
		if lines := strings.Count(body, "\n"); lines <= min(shortPlan, room) {
			room -= lines
			text = strings.Replace(text, "<details>", "<details open>", 1)
		}
		d.parts = append(d.parts, part{text, detailRank(u)})
	}
	return d
}

// codeHTML renders a name as code inside HTML.
func codeHTML(name string) string {
	return "<code>" + html.EscapeString(sanitize.Line(shorten(name, 300))) + "</code>"
}

// detailRank returns the rank of a Unit's details. Those of failed and destructive Units are as important as their rows. All other
// details are among the first parts to be omitted.
func detailRank(u report.UnitResult) int {
	if rank := planRank(u); rank <= rankDestroyed {
		return rank
	}
	return rankPlan
}

func detailTitle(u report.UnitResult) string {
	switch {
	case u.Outcome == report.Failed:
		return "failed"
	case u.Teardown():
		return "❗ deletion"
	case u.Outcome == report.Waiting && !u.Unplanned():
		return "waiting"
	}
	text := u.Predicted()
	if losesResources(u) {
		text = "❗ " + text
	}
	if u.Approximate() {
		text += " (approximate)"
	}
	return text
}

// unitDetails returns the details of one Unit in about share bytes. Without any, it returns only a line break.
func (p planPage) unitDetails(u report.UnitResult, share int) string {
	var b strings.Builder
	stack, _, inStack := strings.Cut(u.Unit, "/")
	hasDetails := u.Err != "" || u.Forecast != nil || u.Changes.Any()
	if inStack && u.Template != "" && hasDetails {
		template, _, _ := strings.Cut(u.Template, "@")
		b.WriteString("Stack " + codeSpan(shorten(stack, 300)) + ", template " + codeSpan(shorten(template, 300)) + ".\n\n")
	}
	if u.Err != "" {
		b.WriteString(p.block(u.Err, "", share/2) + "\n")
	}
	b.WriteString(changedResources(u, share/4))
	b.WriteString(externalChanges(u.Changes, share/8))
	if u.Forecast != nil {
		b.WriteString(assumptions(u, share/8))
	}
	switch {
	case u.PlanText != "" && (u.Changes.Any() || u.Outcome != report.Planned):
		b.WriteString(p.planBlock(u, max(500, share-b.Len()-100)))
	case needsDocument(u):
		b.WriteString("Desired document:\n\n" + p.block(u.Forecast.Diff, "diff", share/2))
	}
	return strings.TrimRight(b.String(), "\n") + "\n"
}

// needsDocument reports whether to show the diff of the desired document in place of a plan. The diff is not shown if it would explain
// nothing: for a failure, a plan without resource changes, a final deletion, or a change of digests only.
func needsDocument(u report.UnitResult) bool {
	f := u.Forecast
	if f == nil || u.Outcome == report.Failed || keepsResources(u) {
		return false
	}
	if f.Teardown && !f.Remade {
		return false
	}
	return f.Diff != "" && !changesOnlyDigests(f.Diff)
}

// planBlock renders a Unit's plan. If it is truncated, destructive changes come first.
func (p planPage) planBlock(u report.UnitResult, limit int) string {
	text := planDiff(u.PlanText)
	if len(text) > limit && u.Losses() > 0 {
		text = lossesFirst(text)
	}
	return p.block(text, "diff", limit)
}

// block renders external text in about limit bytes, with a note if it is truncated.
func (p planPage) block(text, language string, limit int) string {
	shown := shortenLines(text, limit)
	block := fenced(shown, language)
	if len(shown) < len(text) {
		block += fmt.Sprintf("\n_Truncated from %d KB. %s_\n", max(1, len(text)/1000), p.where())
	}
	return block
}

// assumptions lists the unknown values and fallbacks of a plan.
func assumptions(u report.UnitResult, limit int) string {
	f := u.Forecast
	var lines []string
	for _, a := range f.Awaited {
		value := codeSpan(shorten(a.Value, 300))
		at := codeSpan(shorten(a.At, 300))
		cause := codeSpan(shorten(a.Cause, 300))
		switch {
		case a.Unknown:
			lines = append(lines, "- "+at+" reads "+value+" ("+cause+")\n")
		case u.Approximate():
			lines = append(lines, "- **approximate**: "+at+" uses the last value of "+value+" ("+cause+")\n")
		default:
			lines = append(lines, "- waits on "+value+" for "+at+": "+cause+"\n")
		}
	}
	for _, b := range f.Fallbacks {
		lines = append(lines, "- "+codeSpan(shorten(b.At, 300))+" is a **fallback** for "+codeSpan(shorten(b.Reference,
			300))+"; the real value may differ\n")
	}
	var b strings.Builder
	for i, line := range lines {
		if b.Len()+len(line) > limit && i > 0 {
			fmt.Fprintf(&b, "- and %d more\n", len(lines)-i)
			break
		}
		b.WriteString(line)
	}
	if b.Len() > 0 {
		b.WriteString("\n")
	}
	return b.String()
}

// externalChanges lists the resources that were changed outside Git, in about limit bytes of Markdown.
func externalChanges(c driver.Changes, limit int) string {
	if len(c.External) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("Changed outside Git:\n\n")
	for i, r := range c.External {
		if b.Len() > limit {
			fmt.Fprintf(&b, "- and %d more\n", len(c.External)-i)
			break
		}
		verb := "modified"
		if r.Action == "destroy" {
			verb = "deleted"
		}
		fmt.Fprintf(&b, "- %s was %s\n", codeSpan(shorten(r.Address, 300)), verb)
	}
	return b.String() + "\n"
}

// checks shows the output of the plan check for each Unit.
func (p planPage) checks(results []report.UnitResult) section {
	var checked []report.UnitResult
	for _, u := range results {
		if u.CheckOutput != "" {
			checked = append(checked, u)
		}
	}
	s := section{name: "plan check", open: "\n#### Plan checks\n\n"}
	for _, u := range checked {
		verdict := "passed"
		if u.Blocked {
			verdict = "failed"
		}
		output := p.block(u.CheckOutput, "", max(1000, p.limit/5/len(checked)))
		s.parts = append(s.parts, part{folded(codeHTML(u.Unit)+": "+verdict, output), detailRank(u)})
	}
	return s
}
