package markdown

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// OutcomeHeadline summarizes a converge in one line of Markdown.
func OutcomeHeadline(run report.Run) string {
	mark := "✅ "
	switch {
	case run.Result == report.RunFailed:
		mark = "❌ "
	case run.Result != report.RunClean && run.Result != report.RunUnchanged && run.Result != report.RunPublished:
		mark = "⏳ "
	}
	others := run
	others.Units = slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool { return u.Blocked })
	text := report.Tally(others)
	blocked := len(run.Units) - len(others.Units) // counted apart, because Tally would call them failed
	if blocked > 0 && len(others.Units) > 0 {
		text = fmt.Sprintf("%d blocked, %s", blocked, text)
	} else if blocked > 0 {
		text = fmt.Sprintf("%d blocked", blocked)
	}
	if run.Result == report.RunFailed && len(run.Units) == 0 {
		text = "the converge failed"
	}
	return mark + "**" + codeSpan(shorten(run.Environment, 100)) + ": " + text + "**"
}

// OutcomePage renders the result of a converge for a merged pull request, within the limit.
func OutcomePage(run report.Run, o CommentOptions) string {
	p := planPage{run: run, limit: cmp.Or(o.Limit, CommentLimit), fullText: o.FullText,
		site: newSite(o.ServerURL, o.Repository), reviewed: o.Head}
	results := slices.Clone(run.Units)
	slices.SortStableFunc(results, func(a, b report.UnitResult) int { return cmp.Compare(rowRank(a), rowRank(b)) })
	head := "### Deployment to " + codeSpan(shorten(run.Environment, 100)) + "\n\n" + OutcomeHeadline(run) + "\n"
	// The "Why" column is shown only if a Unit needs it, so that the table fits a phone.
	reasons := slices.ContainsFunc(results, func(u report.UnitResult) bool { return !isUnchanged(u) && !isComplete(u) })
	rows := section{name: "row", open: "\n| Unit | Outcome | Changes |\n| --- | --- | --- |\n"}
	if reasons {
		rows.open = "\n| Unit | Outcome | Changes | Why |\n| --- | --- | --- | --- |\n"
	}
	failures := section{name: "error", open: "\n#### Errors\n\n"}
	for _, u := range results {
		if !isUnchanged(u) {
			rows.parts = append(rows.parts, part{outcomeRow(u, reasons), rowRank(u)})
		}
		if u.Outcome == report.Failed && u.Err != "" {
			text := "<details open><summary>" + codeHTML(u.Unit) + ": " + outcomeWord(u) + "</summary>\n\n" + p.block(u.Err, "",
				p.limit/8) + "\n</details>\n"
			failures.parts = append(failures.parts, part{text, rankFailure})
		}
	}
	return page{head: head, where: p.where(), sections: []section{
		rows, approvals(results), p.problems(), failures, unauthored(results), teardownApproval(run), outcomeSteps(run),
		foldedNames(results, "re-stamped (inputs unchanged)", func(u report.UnitResult) bool { return u.Shown() == report.Restamped }),
		foldedNames(results, "unchanged", func(u report.UnitResult) bool { return u.Shown() == report.Unchanged && u.DeleteWith == "" }), p.refs(),
	}}.render(p.limit)
}

// pastTense puts change counts into the past tense.
var pastTense = strings.NewReplacer(" to create", " created", " to update", " updated", " to replace", " replaced", " to destroy",
	" destroyed", " to forget", " forgotten",
	" to move", " moved", " to import", " imported", " outputs to change", " outputs changed", " output to change", " output changed")

// deployed reports whether the run applied or destroyed the Unit.
func deployed(u report.UnitResult) bool {
	return u.Outcome == report.Applied || u.Outcome == report.Destroyed
}

// isComplete reports whether the run deployed the Unit and the Unit waits for nothing further. Its row needs no reason, because the plan in
// the pull request has already said why it changes.
func isComplete(u report.UnitResult) bool { return deployed(u) && u.State != report.Wait }

func outcomeWord(u report.UnitResult) string {
	if u.Blocked {
		return "blocked"
	}
	return string(u.Shown())
}

// approvals names the users who approved blocked Units.
func approvals(results []report.UnitResult) section {
	s := section{name: "approval", open: "\n#### Approvals\n\n"}
	for _, u := range results {
		if u.Approval != "" {
			text := fmt.Sprintf("- %s was approved by %s with %s.\n", codeSpan(u.Unit), codeSpan(u.Approver), codeSpan(u.Approval))
			s.parts = append(s.parts, part{text, rankAttention})
		}
	}
	return s
}

// outcomeRow returns a Unit's row in the table of a deployment. With reasons, the row has a "Why" cell.
func outcomeRow(u report.UnitResult, reasons bool) string {
	state := outcomeWord(u)
	changes := "–"
	switch {
	case u.Outcome == report.Failed, u.Shown() == report.Stuck:
		state = "**" + state + "**"
	case deployed(u):
		changes = pastTense.Replace(markedChanges(u))
		if outputs := changedOutputs(u.Changes); outputs != "" {
			if !u.Changes.ChangesResources() {
				changes = ""
			}
			changes = strings.TrimPrefix(changes+", "+outputs, ", ")
		}
	case u.Action != "":
		changes = markedChanges(u)
	}
	cells := []string{cellCode(shorten(u.Unit, 300)), state, changes}
	switch {
	case reasons && isComplete(u):
		cells = append(cells, "")
	case reasons:
		cells = append(cells, strings.TrimPrefix(why(u), "blocked: "))
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// changedOutputs lists the changed outputs, or returns "".
func changedOutputs(c driver.Changes) string {
	const most = 5
	if c.Outputs == 0 {
		return ""
	}
	text := wording.Plural(c.Outputs, "output changed", "outputs changed")
	var names []string
	for _, name := range c.OutputNames[:min(most, len(c.OutputNames))] {
		names = append(names, cellCode(shorten(name, 100)))
	}
	if len(names) == 0 {
		return text
	}
	if c.Outputs > len(names) {
		names = append(names, "…")
	}
	return text + ": " + strings.Join(names, ", ")
}

// outcomeSteps lists the remedies for an incomplete deployment.
func outcomeSteps(run report.Run) section {
	s := section{name: "next step", open: "\n#### Next steps\n\n"}
	add := func(text string) { s.parts = append(s.parts, part{"- " + text + "\n", rankAttention}) }
	stuck := 0
	approvable := 0
	for _, u := range run.Units {
		if u.Stuck {
			stuck++
		}
		if u.Blocked && u.NeededApproval != "" {
			approvable++
			add("To apply the blocked changes of " + codeSpan(u.Unit) + ", start a manual run with `approve` set to " + codeSpan(u.NeededApproval) + ".")
		}
	}
	switch run.Result {
	case report.RunFailed:
		approvalIsEnough := approvable > 0 && approvable >= len(report.Named(run, report.Failed))
		if !approvalIsEnough {
			add("Fix the errors in a new pull request, or run the job again if they were transient. Deployed units are not repeated.")
		}
	case report.RunHeld:
		add("Some changes are on hold. `gitopsctr status` shows each hold, and the command that lifts it.")
	case report.RunProposed:
		add("The environment has a change gate: review and merge the pull request of the candidate.")
	case report.RunStale:
		add("A newer commit is already deployed. No action is needed.")
	}
	if stuck > 0 {
		add(fmt.Sprintf("%s manual action; see the table.", wording.Plural(stuck, "unit needs", "units need")))
	} else if run.Result == report.RunWaiting {
		add("The next run retries the waiting units.")
	}
	return s
}

// Settled reports whether a PlanHeadline or OutcomeHeadline leaves nothing to deploy.
func Settled(headline string) bool { return strings.HasPrefix(headline, "✅") }
