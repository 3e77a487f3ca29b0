package markdown

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// namedWithError limits the Units that the title of an error names.
const namedWithError = 10

// errors shows each distinct error once, expanded. It says which Units have the error, unless the reader knows.
func (l layout) errors(units []report.UnitResult, unitIsKnown bool) section {
	var keys []string
	texts, names := map[string]string{}, map[string][]string{}
	for _, u := range units {
		if u.Err == "" || u.Is(report.Waiting) {
			continue
		}
		text := l.errorText(u)
		key := errorKey(text, u.ToolErrAt)
		if names[key] == nil {
			keys, texts[key] = append(keys, key), text
		}
		names[key] = append(names[key], codeHTML(u.Unit))
	}
	s := section{name: "error", open: "\n"}
	for _, key := range keys {
		block := l.block(texts[key], "", min(60_000, max(1000, l.Limit/4/len(keys))))
		if !unitIsKnown {
			block = expanded(wording.Some(names[key], namedWithError)+": the error", block)
		}
		s.parts = append(s.parts, part{block, rankFailed})
	}
	return s
}

// moduleDirectory matches the directory in the location of a Terraform diagnostic. It is relative to the root module.
var moduleDirectory = regexp.MustCompile(`(?m)^ *on \S+/`)

// errorKey returns a text that is equal for two copies of an error, which is at a place in the repository. The copies of a shared module
// differ in the path from each root, and the tool repeats them for each call of the module.
func errorKey(text string, at report.Position) string {
	text = moduleDirectory.ReplaceAllLiteralString(text, at.File+" ")
	return strings.Join(lists.Unique(strings.Split(text, "\n")), "\n")
}

// errorText returns a Unit's error. It omits the output of a plan check, which has its own section, and a last line with the approval
// code, if the next steps have that code.
func (l layout) errorText(u report.UnitResult) string {
	text := u.Err
	if u.Rejected() {
		text = withoutQuoted(text, u.CheckOutput)
	}
	if l.Workflow.Generated && u.KeptItsLease() { // the form's entries replace these commands
		text = strings.TrimSuffix(text, u.StateRecovery)
	}
	asksForApproval := u.NeededApproval != "" && strings.HasSuffix(text, u.NeededApproval)
	if end := strings.LastIndexByte(text, '\n'); asksForApproval && end > 0 && l.groups.Subject == phrase.Deployment {
		text = text[:end]
	}
	if u.Action == "" { // no tool ran, so the message is ours
		return phrase.Fields(text)
	}
	return text
}

// withoutQuoted removes from an error the lines of a command's output, and the colon that introduces them.
func withoutQuoted(err, output string) string {
	quoted := map[string]bool{}
	for line := range strings.Lines(output) {
		quoted[strings.TrimSpace(line)] = true
	}
	var kept []string
	for line := range strings.SplitSeq(err, "\n") {
		if last := len(kept) - 1; last >= 0 && quoted[strings.TrimSpace(line)] {
			kept[last] = strings.TrimSuffix(kept[last], ":")
			continue
		}
		kept = append(kept, line)
	}
	return strings.Join(kept, "\n")
}

func (l layout) detailTitle(u report.UnitResult) string {
	switch {
	case phrase.IsDeployed(u):
		return "what it did in " + report.Duration(u.Duration)
	case showsDocument(u):
		return "the change of its settings"
	case u.PlanText == "" && l.lastFailure(u) != "":
		return "its last run"
	case phrase.IsScript(u) && l.groups.Subject == phrase.DriftCheck:
		return "the output of its check"
	}
	return "the plan"
}

// details returns the plan of one Unit and the remarks on it in about share bytes, or "".
func (l layout) details(u report.UnitResult, plan planView, share int) string {
	var failure, resources, diff string
	external := externalChanges(u.Changes, share/8)
	if u.Is(report.Waiting) && u.Err != "" { // its plan failed for want of a value
		failure = l.block(u.Err, "", share/2)
	}
	switch {
	case phrase.HidesEffects(u):
	case showsPlan(u):
		diff = plan.within(max(excerptSize, share-len(failure)-len(external)), l.where())
	case showsDocument(u):
		diff = l.block(u.Forecast.Diff, "diff", share)
	case !u.Is(report.Failed) && !phrase.IsDeployed(u):
		resources = changedResources(u, share)
	}
	// The list of resources has no title. After the external changes, it would continue their list.
	paragraphs := []string{l.lastFailure(u), failure, resources, external, diff}
	return strings.Join(slices.DeleteFunc(paragraphs, func(text string) bool { return text == "" }), "\n")
}

// HasChangesToRead reports whether a Unit has a plan with changes, or a document that differs in more than digests.
func HasChangesToRead(u report.UnitResult) bool {
	editsDocument := u.Forecast != nil && u.Forecast.Diff != "" && !changesOnlyDigests(u.Forecast.Diff)
	return editsDocument || (showsPlan(u) && !phrase.HidesEffects(u))
}

// showsPlan reports whether the Unit has a text of its tool that says more than that nothing changes.
func showsPlan(u report.UnitResult) bool {
	changesNothing := !u.Changes.Any() && u.Is(report.Planned, report.Applied)
	return strings.TrimSpace(u.PlanText) != "" && !changesNothing
}

// showsDocument reports whether the diff of the desired document takes the place of a plan. The diff is not shown if it would explain
// nothing: for a failure, a plan without changes, a final deletion, or a change of digests only.
func showsDocument(u report.UnitResult) bool {
	f := u.Forecast
	if f == nil || showsPlan(u) || u.Is(report.Failed) {
		return false
	}
	hasPlan := u.Outcome == report.Planned && !u.Unplanned()
	keepsResources := hasPlan && !f.Teardown && !u.Changes.ChangesResources()
	deletedForGood := f.Teardown && !f.Remade
	if keepsResources || deletedForGood {
		return false
	}
	return f.Diff != "" && !changesOnlyDigests(f.Diff)
}

// lastFailure describes a Unit's last unsuccessful run, or returns "". For a failure of this run, it only lists what is known to have changed.
func (l layout) lastFailure(u report.UnitResult) string {
	if u.LastFailure == nil || l.groups.Subject != phrase.Deployment {
		return ""
	}
	f := *u.LastFailure
	f.Planned = "" // it has bare counts, in which a script is "1 to update"
	switch {
	case u.Action != "" && len(f.Changed) == 0:
		return ""
	case u.Action != "":
		return "Changed so far: " + inline(shorten(f.Impact(), 2000)) + "\n"
	}
	text := prose.LastRun(f)
	if !f.Undone { // the next steps say what runs
		text += ". Changed: " + inline(shorten(f.Impact(), 2000))
	}
	if address := l.site().workflowRun(f.RunURL); address != "" {
		text += " (" + link("log", address) + ")"
	}
	return text + "\n"
}

// block renders external text in about limit bytes, with a note if it is truncated.
func (l layout) block(text, language string, limit int) string {
	shown := shortenLines(text, limit)
	block := fenced(shown, language)
	if len(shown) < len(text) {
		block += fmt.Sprintf("\n_Truncated from %d KB. %s_\n", max(1, len(text)/1000), l.where())
	}
	return block
}

// checks shows the output of the plan check for each Unit. A failed check is expanded.
func (l layout) checks(units []report.UnitResult) section {
	units = slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool { return u.CheckOutput == "" })
	s := section{name: "plan check", open: "\n"}
	for _, u := range units {
		output := func(limit int) string { return l.block(u.CheckOutput, "", limit) }
		if u.Rejected() {
			s.addElastic(rankFailed, expanded, codeHTML(u.Unit)+": the output of the plan check", output)
		} else {
			s.addElastic(rankPlan, folded, codeHTML(u.Unit)+": the plan check passed", output)
		}
	}
	return s
}

// teardowns shows what a later deletion would do to the Units whose documents were removed. A plan that the merge approves is expanded.
func (l layout) teardowns() section {
	s := section{name: "deletion plan", open: "\n"}
	for _, u := range l.run.Units {
		if !phrase.IsRemoved(u) || u.PlanText == "" || u.Withdrawn() {
			continue
		}
		render, title := expanded, "merging approves destroying it, but does not start that"
		if u.NeededApproval != "" {
			title = "destroying it will need approval"
		} else if u.Unrelated() {
			render, title = folded, "this pull request does not review destroying it"
		}
		plan := newPlanView(u)
		s.addElastic(rankAttention, render, codeHTML(u.Unit)+": "+title, func(limit int) string { return plan.within(limit, l.where()) })
	}
	return s
}
