package console

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// runFinished renders the result of a run.
func (t *Transcript) runFinished(run report.Run) []Line {
	if run.Operation == report.OpStatus {
		if run.Result == report.RunFailed {
			return nil
		}
		return []Line{{Word: report.LabelNext, spans: []span{{text, next(run)}}}}
	}
	name := map[report.Operation]string{report.OpConverge: "Convergence", report.OpVerify: "Verification"}[run.Operation]
	if name == "" {
		name = wording.Capitalize(string(run.Operation))
	}
	lines := []Line{
		headline(name+" result for ", run.Environment),
		{Word: report.LabelResult, spans: []span{{text, verdict(run)}}},
	}
	held, promoted := report.SplitHeld(run.NextPromotion)
	if run.AwaitsPromotion && run.Operation == report.OpPlan { // it has planned the edits as if they were promoted
		promoted = slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool { return !u.Is(report.Planned, report.Waiting) })
	}
	if len(promoted) > 0 {
		next := report.Run{Units: promoted}
		sentence := fmt.Sprintf("%s (%s): %s", report.NextChanges(run.Trial),
			many(report.Named(next, report.Planned, report.Waiting, report.Failed, report.Unchanged)), report.CountPlan(next))
		lines = append(lines, Line{Word: report.LabelNext, spans: []span{{text, sentence}}})
	}
	if units := slices.Concat(run.AfterLift, held); len(units) > 0 {
		sentence := fmt.Sprintf("once the hold is lifted: %s", report.CountPlan(report.Run{Units: units}))
		lines = append(lines, Line{Word: report.LabelNext, spans: []span{{text, sentence}}})
	}
	if len(run.NextDestroys) > 0 {
		lines = append(lines, Line{Word: report.LabelNext, spans: []span{{text, "the next converge destroys the resources of " + many(run.NextDestroys)}}})
	}
	if codes := report.TeardownApproval(run); codes != "" {
		lines = append(lines, Line{Word: report.LabelNext, spans: []span{{text, approveTeardown(run, codes)}}})
	}
	if sentence, ok := report.NoOp(run); ok {
		lines = append(lines, Line{Word: report.LabelDone, spans: []span{{text, sentence}}})
	}
	return lines
}

// approveTeardown says how to pass the codes of all teardowns. A converge tears down only Units that were deleted.
func approveTeardown(run report.Run, codes string) string {
	undeleted := report.Matching(run, func(u report.UnitResult) bool { return u.NeededApproval != "" && u.DeleteWith != nil })
	if len(undeleted) == 0 {
		return "to approve the whole teardown, run converge with --approve, or start a manual converge with the input approve, set to " + codes
	}
	return "to approve the whole teardown, first delete " + many(undeleted) +
		", and then run converge with --approve, or start a manual delete-removed with the input approve, set to " + codes
}

// verdict is the text of the RESULT line.
func verdict(run report.Run) string { return verdictWith(run, "; "+driversRan(run)) }

func driversRan(run report.Run) string {
	if len(run.DriversRan) == 0 {
		return "no drivers ran"
	}
	return "drivers ran for " + many(run.DriversRan)
}

// verdictWith describes the result of a run. suffix follows the results that a deployment can have.
func verdictWith(run report.Run, suffix string) string {
	n := report.Standing(run.Units)
	tally, gone := counts(run)
	if text := holdResult(run); text != "" {
		return text
	}
	switch run.Result {
	case report.RunClean:
		return "CLEAN: " + tally + gone + suffix
	case report.RunWaiting:
		return "WAIT: " + tally + " clean" + gone + "; waiting: " + many(n.Waits) + suffix
	case report.RunFailed:
		if failed := report.Named(run, report.Failed); len(failed) > 0 {
			return "FAILED: " + many(failed) + "; " + tally + " clean" + gone + suffix
		}
		return "FAILED: " + driversRan(run)
	case report.RunDrifted:
		return "DRIFT: " + many(report.Named(run, report.Drifted))
	case report.RunPlanned:
		if run.Operation == report.OpPlan {
			return "PLANNED: " + report.CountPlan(run).String()
		}
		return "PLANNED: " + report.Tally(run)
	case report.RunPublished:
		if run.Operation == report.OpRecover { // it moves no desired branch
			return "PUBLISHED: the recovery is done; no Unit was deployed"
		}
		text := "PUBLISHED: " + run.DesiredRef + " advanced to " + report.Abbreviate(run.DesiredRevision)
		if left := n.Left(run.Environment); left != "" && len(n.Ready)+len(n.Waits) > 0 {
			text += "; " + left
		}
		return text
	case report.RunProposed:
		return "PROPOSED: " + run.DesiredRef + " stays as it is until the candidate is merged"
	case report.RunStale:
		return "STALE: " + run.DesiredRef + " stays as it is" + suffix
	case report.RunHeld:
		if !run.IsHeldByHold() {
			return heldVerdict(run, suffix)
		}
		return "HELD: " + heldVerdict(run, suffix)
	case report.RunUnchanged:
		if left := n.Left(run.Environment); left != "" && run.Operation != report.OpReconcile {
			return "UNCHANGED: " + driversRan(run) + "; " + left
		}
		return "UNCHANGED: " + driversRan(run)
	}
	return strings.ToUpper(string(run.Result))
}

// counts returns the share of settled Units, and the clause about deleted Units or "".
func counts(run report.Run) (tally, gone string) {
	n := report.Standing(run.Units)
	settled := n.Settled
	if run.Operation == report.OpVerify { // it checks live infrastructure, not Receipts
		settled = len(report.Named(run, report.Verified))
	}
	if n := len(report.Named(run, report.Destroyed)); n > 0 {
		gone = fmt.Sprintf(", %d deleted", n)
	}
	return fmt.Sprintf("%d/%d units", settled, n.All()), gone
}

// heldVerdict is verdictWith for a run that has not applied all its documents, without the word HELD.
func heldVerdict(run report.Run, suffix string) string {
	switch {
	case run.Proposed:
		return run.HeldText() + "; the other services are proposed"
	case report.Standing(run.Units).All() == 0:
		return run.HeldText()
	}
	tally, gone := counts(run)
	return run.HeldText() + "; " + tally + gone + " clean" + suffix
}

// many abbreviates a long list.
func many(names []string) string { return wording.Some(names, 30) }

// holdResult returns the result of a successful hold or lift-hold, and "" for any other run.
func holdResult(run report.Run) string {
	switch {
	case run.Result == report.RunFailed:
		return ""
	case run.Operation == report.OpHold:
		return "PLACED: the selected Units of " + run.Environment + " are on hold, so no merge or promotion changes them"
	case run.Operation != report.OpLiftHold:
		return ""
	case run.Result == report.RunUnchanged:
		return "UNCHANGED: no hold was lifted"
	}
	return "LIFTED: merges and promotions may change the selected Units of " + run.Environment + " again, unless another hold covers them"
}

// next returns the text of NEXT in status.
func next(run report.Run) string {
	if run.Status != nil {
		if lines := run.Status.Next().Lines(); len(lines) > 0 {
			return strings.Join(lines, "\n")
		}
	}
	if run.AwaitsPromotion {
		return "deploy the edited settings, as the note above says"
	}
	if slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.State == report.Materialized }) {
		return "none; all units are complete"
	}
	return "none; all units are clean"
}
