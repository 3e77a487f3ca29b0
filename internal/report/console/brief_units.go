package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// briefUnit writes the result of a Unit and its warnings.
func (t *Terminal) briefUnit(r report.UnitResult) {
	a := cmp.Or(t.running[r.Unit], &activity{})
	delete(t.running, r.Unit)
	t.brief.outcomes[r.Unit] = r.Outcome.General()
	why := r.Reason.Plain(t.brief.stopped)
	//exhaustive:enforce
	switch r.Outcome {
	case report.Planned:
		t.briefPlanned(r, t.brief.stopped)
	case report.Applied, report.PartlyApplied, report.Destroyed:
		t.sayOf(r.Unit, "DONE", accomplished(r))
	case report.Verified:
		t.sayOf(r.Unit, "DONE", cmp.Or(why, "no drift"))
	case report.Drifted:
		t.say(t.report, "WARN", "drift "+unitFinished(r, why).Text())
		t.quotePlan(r)
	case report.Waiting, report.Locked, report.Abandoned, report.Stuck, report.Unconfirmed:
		t.sayOf(r.Unit, "WAIT", why)
	case report.Failed:
		t.briefFailed(r, a.buffered)
	case report.Blocked:
		t.briefBlocked(r)
	case report.Unchanged, report.Restamped, report.Skipped, report.BlockedUnrelated:
		line := unitFinished(r, why)
		t.briefNote(t.report, report.Note{Word: line.Word, Text: line.Text()})
	}
	t.warn(nil, a.withWarnings(r))
}

// withWarnings adds to a result the warnings that its driver has only logged.
func (a *activity) withWarnings(r report.UnitResult) report.UnitResult {
	for _, logged := range a.warnings {
		if !slices.ContainsFunc(r.Warnings, func(w *report.Explanation) bool { return strings.HasPrefix(w.String(), logged) }) {
			r.AddWarning(report.Quote(logged))
		}
	}
	return r
}

// briefUnitState writes why a Unit does not run.
func (t *Terminal) briefUnitState(e report.UnitState) {
	switch e.State {
	case report.Wait:
		t.brief.outcomes[e.Unit] = report.Waiting
	case report.Invalid:
		t.brief.outcomes[e.Unit] = report.Failed
	}
	for _, line := range unitState(e, e.Reason.Plain(t.brief.stopped)) {
		t.briefNote(t.report, report.Note{Word: line.Word, Text: line.Text()})
	}
}

// runsCommand reports whether a Unit's only change is that its apply command runs. The Command driver counts that as a resource.
func runsCommand(r report.UnitResult) bool {
	return len(r.Changes.Resources) == 1 && r.Changes.Resources[0].Address == driver.ScriptAddress
}

// briefPlanned writes the summary of a Unit's plan, and the plan below it.
func (t *Terminal) briefPlanned(r report.UnitResult, stopped reason.Stopped) {
	t.sayOf(r.Unit, "PLAN", planSummary(r, stopped))
	if r.Changes.Any() && r.Changes.Unplanned == "" {
		t.quotePlan(r)
	}
}

// planSummary describes a Unit's plan and its reason in one line.
func planSummary(r report.UnitResult, stopped reason.Stopped) string {
	summary := r.Predicted() + planRemarks(r)
	if runsCommand(r) {
		summary = "will run"
	}
	hasNoPlan := r.Changes.Unplanned != ""
	onlyFollows := hasNoPlan && r.Reason.StartsWith(reason.NewResults) // as a smoke test does
	if len(r.Reason) > 0 && !onlyFollows {
		summary += " (" + r.Reason.Plain(stopped) + ")"
	}
	if hasNoPlan {
		summary += "; " + r.Changes.Unplanned
	}
	return summary
}

// quotePlan writes a Unit's plan, if it has one.
func (t *Terminal) quotePlan(r report.UnitResult) {
	plan := planOf(r).Brief()
	t.brief.plans[r.Unit] = plan
	t.plan(t.report, plan)
	t.brief.afterQuote = len(plan) > 0
}

// accomplished describes a successful apply or teardown, as in "1 updated, 3s".
func accomplished(r report.UnitResult) string {
	done := r.Changes.Done()
	switch {
	case runsCommand(r):
		done = "ran"
	case r.Outcome == report.Destroyed:
		done = "deleted"
	case r.Delivery.Observed:
		done = "deployed"
	}
	if r.Approver != "" {
		done += ", approved by " + r.Approver
	}
	return done + r.RefreshNote() + ", " + report.Duration(r.Duration)
}

// briefFailed writes the tool output of a failed Unit, and then its error without that output.
func (t *Terminal) briefFailed(r report.UnitResult, output []string) {
	t.brief.stopped[r.Unit] = reason.StopFailed
	failure := sanitize.Lines(strings.TrimSpace(cmp.Or(r.Err, r.Reason.Plain(t.brief.stopped))))
	step, _, _ := strings.Cut(failure[0], ":")
	if len(output) > 0 && output[0] == driver.StepLine(step) { // the error names the step
		output = output[1:]
	}
	if len(output) > 0 && t.brief.afterQuote {
		t.write(t.report, "\n") // the output must not look like part of the plan above
	}
	for _, line := range output {
		t.printed.toolLine(r.Unit, line)
		t.quote(line)
	}
	details := linesBesides(failure[1:], output)
	if len(details) < len(failure[1:]) {
		failure[0] = strings.TrimSuffix(failure[0], ":")
	}
	t.sayOf(r.Unit, "FAILED", strings.Join(append(failure[:1], details...), "\n"))
}

// linesBesides returns the lines that are not blank, no gap of an excerpt, and not among the shown ones. It ignores indentation.
func linesBesides(lines, shown []string) []string {
	known := map[string]bool{"": true}
	for _, line := range shown {
		known[strings.TrimSpace(line)] = true
	}
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return known[strings.TrimSpace(line)] || excerpt.Omitted(line) > 0 })
}

// briefBlocked writes the objections to a Unit's plan, the output of the plan check, and the plan unless it is on the screen. The
// approval code follows the result.
func (t *Terminal) briefBlocked(r report.UnitResult) {
	b := t.brief
	b.stopped[r.Unit] = reason.StopBlocked
	approvable := r.NeededApproval != "" && r.Action != report.Plan
	if approvable {
		b.approvals = append(b.approvals, r.NeededApproval)
	}
	objections := sanitize.Lines(report.WithoutBlockedWord(r.Err))
	t.sayOf(r.Unit, "BLOCKED", objections[0])
	for _, line := range linesBesides(objections[1:], sanitize.Lines(r.CheckOutput)) {
		line = strings.TrimSpace(line)
		asksForApproval := approvable && strings.HasSuffix(line, r.NeededApproval)
		warnedOf := slices.ContainsFunc(b.warnings, func(w string) bool { return strings.Contains(" "+w, " "+r.Unit+": "+line) })
		if !asksForApproval && !warnedOf {
			t.say(t.report, continuation, line)
		}
	}
	if r.CheckOutput != "" {
		t.quote(strings.TrimRight(r.CheckOutput, "\n"))
	}
	if plan := planOf(r).Brief(); len(plan) > 0 && !slices.Equal(plan, b.plans[r.Unit]) {
		t.sayOf(r.Unit, "PLAN", r.Changes.String())
		t.quotePlan(r)
	}
}
