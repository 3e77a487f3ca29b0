package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// The plans of a question are written together and in order, directly above it, at every level of detail. Brief output therefore writes
// nothing when such a plan ends.

// keepForPreview ends the activity of a Unit whose result the next preview has, and keeps its tool output for that.
func (t *Terminal) keepForPreview(unit string) {
	t.previewed[unit] = t.running[unit]
	delete(t.running, unit)
}

// previewPlans writes a preview that has plans: the plans, the actions that they do not describe, and the total.
func (t *Terminal) previewPlans(p report.Preview) {
	if t.brief == nil {
		t.writeEvent(p, t.transcript.Lines(p))
		t.section = otherSection
	}
	var later []string
	for _, r := range p.Plans {
		t.previewPlan(r, p.Destroys(r.Unit) && !p.Stopped)
		recreated := r.Teardown() && r.Forecast.Remade
		if recreated || (r.Unplanned() && !p.Stopped) {
			later = append(later, r.Unit)
		}
	}
	if t.brief != nil {
		rest := p
		rest.Actions = slices.DeleteFunc(slices.Clone(p.Actions), func(a report.PlannedAction) bool {
			return a.Verb == report.WillApply || a.Verb == report.MayApply
		})
		t.briefPreview(rest)
	}
	if len(later) > 0 {
		t.previewLine("NOTE", "another question follows before the run changes "+wording.Some(later, 10))
	}
	if count := report.CountPlan(report.Run{Units: p.Plans}); len(p.Plans) > 1 || count.Destructive() || count.Forgets() > 0 {
		t.previewLine("PLAN", "in total "+count.String())
	}
	if t.brief == nil {
		t.section = noSection
	}
}

// previewPlan writes one Unit's plan, the error of that plan or of its check, and its warnings. hasAction is set if the preview
// also lists the Unit's teardown.
func (t *Terminal) previewPlan(r report.UnitResult, hasAction bool) {
	a := cmp.Or(t.previewed[r.Unit], &activity{})
	delete(t.previewed, r.Unit)
	why := r.Reason.Plain(nil)
	actionHasReason := hasAction && !r.Unplanned()
	if actionHasReason || r.Approximate() {
		r.Reason = nil
	}
	switch {
	case r.Unplanned():
		t.previewLine("PLAN", r.Unit+": not planned: "+r.Reason.Plain(nil))
		t.plan(t.report, planOf(r).Lines())
	case t.brief != nil:
		t.briefPlanned(r, nil)
	default:
		t.previewLine("PLAN", r.Unit+": "+planSummary(r, nil))
		t.plan(t.report, planOf(r).Lines())
	}
	if r.Approximate() {
		t.previewLine(continuation, why)
	}
	if r.Err != "" {
		failure := sanitize.Lines(strings.TrimSpace(r.Err))
		t.previewLine("WARN", r.Unit+": "+strings.Join(failure, "\n"))
		t.plan(t.report, plantext.Plain(strings.Join(linesBesides(sanitize.Lines(r.CheckOutput), failure), "\n")).Lines())
	}
	t.warn(nil, a.withWarnings(r))
}

// previewLine writes a status line of a preview.
func (t *Terminal) previewLine(word, message string) {
	if t.brief != nil {
		t.say(t.report, word, message)
		return
	}
	t.lines(t.report, []Line{{Word: word, spans: []span{{text, message}}}})
}
