package console

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// briefResult ends a run. It writes the findings that no event has reported, and the result if that is the command's.
func (t *Terminal) briefResult(run report.Run) {
	t.briefRemainder(run)
	t.warn(run.Problems, run.Units...)
	b := t.brief
	failed := run.Result == report.RunFailed
	switch {
	case t.ThenConverges && isDeployable(run):
		b.publication = map[report.Operation]string{report.OpPromote: "promotion", report.OpRollback: "rollback"}[run.Operation]
		return
	case t.ThenConverges && run.Operation == report.OpPlan && !failed:
		if count := report.CountPlan(run); !t.Confirmed || count.Destructive() || count.Forgets() > 0 {
			t.say(t.report, "PLAN", "in total "+count.String())
		}
		return
	case b.Repairs && run.Operation == report.OpVerify, t.onlyDeclined(run):
		return
	case run.Operation == report.OpStatus:
	case failed && len(run.Units) == 0 && b.publication == "": // the command's error is the result
	default:
		t.say(t.report, "RESULT", countedUnits.ReplaceAllString(b.verdict(run), "$1 Unit$2"))
		b.failure = len(report.Named(run, report.Failed, report.Drifted)) > 0
	}
	for _, step := range t.nextSteps(run) {
		t.say(t.report, "NEXT", step)
	}
}

// countedUnits matches a number of Units as logs spell it. Scripts read the logs, so only brief output has the capital letter.
var countedUnits = regexp.MustCompile(`(\d) unit(s?)\b`)

// briefRemainder writes the Units that fail, change or wait although no line has said so, mostly because their driver did not run. Units
// that wait for the same reason share a line.
func (t *Terminal) briefRemainder(run report.Run) {
	if run.Operation == report.OpStatus {
		return
	}
	runsDrivers := run.Operation == report.OpConverge || run.Operation == report.OpPlan // after a mere publication, waits are expected
	var reasons []string
	waiting := map[string][]string{}
	for _, u := range run.Units {
		shown := t.brief.outcomes[u.Unit]
		changes := u.Forecast != nil && (u.Outcome == report.Planned || u.Forecast.Changed) && !u.Is(report.Restamped)
		why := u.Reason.Plain(t.brief.stopped)
		switch {
		case u.OnlyPublished():
			t.briefPublished(u)
		case shown == u.Outcome.General():
		case u.Is(report.Failed):
			t.briefUnit(u)
		case u.Teardown():
			if shown == "" || u.Forecast.Remade {
				t.sayOf(u.Unit, "PLAN", why)
			}
		case u.Is(report.Waiting, report.Skipped):
			if !runsDrivers || shown == report.Waiting {
				continue
			}
			if waiting[why] == nil {
				reasons = append(reasons, why)
			}
			waiting[why] = append(waiting[why], u.Unit)
		case changes && shown == "":
			t.briefPlanned(u, t.brief.stopped)
		}
	}
	for _, why := range reasons {
		t.sayOf(many(waiting[why]), "WAIT", why)
	}
}

// briefPublished writes the result of a Unit that another controller deploys.
func (t *Terminal) briefPublished(u report.UnitResult) {
	word := "DONE"
	if u.State == report.Ready {
		word = "WARN"
	}
	t.sayOf(u.Unit, word, u.DescribePublication())
}

// verdict returns the text of the RESULT line. Unlike that of a log it lists no drivers, because each has a line above.
func (b *briefState) verdict(run report.Run) string {
	result := verdictWith(run, "")
	_, idle := report.NoOp(run)
	switch {
	case run.Result == report.RunFailed:
		return b.failedVerdict(run)
	case idle && run.WouldPublish:
		return result + "; " + run.DesiredRef + " would change"
	case idle && run.Result == report.RunClean && run.Operation != report.OpVerify:
		return result + "; nothing to deploy"
	}
	return result
}

// failedVerdict tells blocked Units from failed ones, and says so if the command has published a change before it failed.
func (b *briefState) failedVerdict(run report.Run) string {
	var failed, blocked, causes []string
	for _, u := range run.Units {
		if u.Rejected() {
			blocked = append(blocked, u.Unit)
		} else if u.Is(report.Failed) {
			failed = append(failed, u.Unit)
		}
	}
	if len(failed) > 0 {
		if len(blocked) == 0 && b.publication == "" {
			return verdictWith(run, "")
		}
		causes = append(causes, many(failed)+" failed")
	}
	switch {
	case len(blocked) == 1:
		causes = append(causes, blocked[0]+" is blocked")
	case len(blocked) > 1:
		causes = append(causes, many(blocked)+" are blocked")
	case len(failed) == 0:
		causes = append(causes, "the run ended early")
	}
	cause := strings.Join(causes, " and ")
	if b.publication != "" {
		cause = "the " + b.publication + " is published, but " + cause
	}
	n := report.Standing(run.Units)
	return fmt.Sprintf("FAILED: %s; %d/%d units clean", cause, n.Settled, n.All())
}

// nextSteps returns the texts of the NEXT lines.
func (t *Terminal) nextSteps(run report.Run) (steps []string) {
	if codes := t.brief.approvalCodes(run); len(codes) > 0 {
		plans := "this plan"
		if len(codes) > 1 {
			plans = "these plans"
		}
		steps = append(steps, "to apply "+plans+", repeat the command with --approve "+strings.Join(codes, ","))
	} else {
		for _, line := range t.transcript.runFinished(run) {
			if line.Word == report.LabelNext {
				steps = append(steps, line.Text())
			}
		}
	}
	if step := t.brief.afterFailure(run); step != "" {
		steps = append(steps, step)
	}
	if step := afterDrift(run); step != "" {
		steps = append(steps, step)
	}
	if _, idle := report.NoOp(run); idle && run.Operation == report.OpPlan && len(run.Units) > 0 {
		steps = append(steps, "no tool ran; to check the live resources: gitopsctr verify -e "+run.Environment)
	}
	return steps
}

// approvalCodes returns the codes of the blocked Units, and of the teardowns that wait behind them.
func (b *briefState) approvalCodes(run report.Run) []string {
	if len(b.approvals) == 0 {
		return nil
	}
	codes := slices.Clone(b.approvals)
	for _, u := range run.Units {
		if u.NeededApproval != "" {
			codes = append(codes, u.NeededApproval)
		}
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// afterFailure returns the command to run after a failed apply, or "" if none failed. A converge reads the documents at HEAD, so it is
// suggested only if this command did too.
func (b *briefState) afterFailure(run report.Run) string {
	failedApply := func(u report.UnitResult) bool {
		return u.Outcome == report.Failed && u.Action == report.Apply
	}
	if !slices.ContainsFunc(run.Units, failedApply) {
		return ""
	}
	if !b.PlainConverge || run.Stopped { // status knows which converge the hold allows
		return remedy.ShowingStatus(run.Environment).Short()
	}
	unfinished := report.Named(run, report.Failed, report.Skipped, report.Waiting)
	return run.Services.Selecting(remedy.Converging(run.Environment), unfinished).Short()
}

// afterDrift returns the command that repairs the drifted Units, or "" if there are none. It leaves out those that Argo CD must sync.
func afterDrift(run report.Run) string {
	drifted := report.Matching(run, func(u report.UnitResult) bool { return u.NeedsRepair() && !u.Delivery.Observed })
	repair := remedy.Remedy{Operation: remedy.Reapply, Environment: run.Environment}
	switch len(drifted) {
	case 0:
		return ""
	case 1:
		repair.Name = drifted[0]
		return "to undo the drift: " + repair.Short()
	}
	return "to undo the drift of each Unit: " + repair.Short()
}
