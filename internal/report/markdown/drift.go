package markdown

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// DriftFacts is the context of a drift check that its issue shows.
type DriftFacts struct {
	// Since maps each Unit with unresolved drift to its first detection. It includes Units that this run could not check.
	Since map[string]time.Time
	Now   time.Time
	// Applied are the Units that a drift repair changed, including the Units that read their outputs.
	Applied []report.UnitResult
}

// DriftIssue renders a drift check as the body of an issue, within the size limit of a comment.
func DriftIssue(run report.Run, o Options, facts DriftFacts) string {
	run.Units = slices.Clone(run.Units)
	for _, name := range slices.Sorted(maps.Keys(facts.Since)) {
		if !slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.Unit == name }) {
			run.Units = append(run.Units, report.UnitResult{Unit: name, Outcome: report.Skipped, Reason: reason.NotSelected.List()})
		}
	}
	run.Operation = report.OpVerify
	l := newLayout(run, o, CommentLimit)
	l.drift = facts
	if len(facts.Applied) == 0 {
		return l.render(prose.Headline(run), l.page())
	}
	return l.render(l.after(withoutToolOutput(report.Run{Environment: run.Environment, Units: facts.Applied}), true))
}

// CheckedResult is the topic of a deployment and the drift check that followed it. repair reports that the deployment repaired drift.
func CheckedResult(deployment, check report.Run, repair bool, o Options) Topic {
	whole := newLayout(deployment, o, SummaryLimit)
	whole.run.Units = slices.Concat(deployment.Units, check.Units)
	if !repair { // a repair includes its check
		whole.run.Duration += check.Duration
	}
	return whole.topic(newLayout(check, o, SummaryLimit).after(deployment, repair))
}

// after returns one page for the layout's drift check and the deployment before it.
func (l layout) after(deployment report.Run, repair bool) (phrase.Headline, page) {
	both := phrase.NewCheckedDeployment(deployment, l.run, repair)
	l.Limit /= 2
	l.run = both.Check
	first := newLayout(both.Deployment, l.Options, l.Limit)
	first.beforeCheck = true
	deployed, checked := arrange(first.run.Units), arrange(l.run.Units)
	all := layout{Options: l.Options, run: report.Run{Units: slices.Concat(arrange(deployment.Units), checked),
		Problems: report.MergeProblems(deployment.Problems, l.run.Problems)}}
	risks, remarks := all.problems()
	steps := func(deployment layout) []string {
		check := l
		check.advised = deployment.advised
		return slices.Concat(deployment.nextSteps(), check.driftSteps(), check.deletionSteps())
	}
	sections := slices.Concat(
		[]section{risks, first.errors(deployed, false), l.errors(checked, false), first.table(deployed), l.table(checked), l.approvals(deployed),
			remarks, first.plans(deployed, openLines), l.plans(checked, openLines), first.checks(deployed), l.repairedResources()},
		first.lists(deployed), l.lists(checked),
		[]section{first.graph(), first.stepSection(steps), first.teardownApproval()},
	)
	return prose.CheckedHeadline(both), page{head: all.losses(all.run.Units), where: l.where(), sections: sections}
}

// repairedResources lists the resources that a drift repair changed.
func (l layout) repairedResources() section {
	var changes []string
	for _, u := range l.drift.Applied {
		for line := range strings.Lines(changedResources(u, 1000)) {
			changes = append(changes, codeSpan(shorten(u.Unit, 300))+": "+strings.TrimSpace(strings.TrimPrefix(line, "-")))
		}
	}
	return foldedList("The resources that the repair changed", "repaired resource", changes)
}

// age returns the time at which a Unit's drift was first detected and how long ago that was, or "".
func (f DriftFacts) age(u report.UnitResult) string {
	since, known := f.Since[u.Unit]
	if !known {
		return ""
	}
	text := since.UTC().Format("2006-01-02 15:04 UTC")
	switch hours := int(f.Now.Sub(since).Hours()); {
	case hours < 1:
		return text
	case hours < 48:
		return text + " (" + wording.Count(hours, "hour") + ")"
	default:
		return text + " (" + wording.Count(hours/24, "day") + ")"
	}
}

// driftSteps says how to repair the drift, or to keep it. A Unit whose document was removed is to be deleted instead.
func (l layout) driftSteps() (steps []string) {
	drifted := report.Matching(l.run, func(u report.UnitResult) bool { return u.NeedsRepair() && !u.Delivery.Observed })
	unsynced := report.Matching(l.run, func(u report.UnitResult) bool { return u.NeedsRepair() && u.Delivery.Observed })
	if len(report.Named(l.run, report.Failed)) > 0 {
		steps = append(steps, "Fix the cause of the error, or "+link("run the job again", l.FullText)+".")
	}
	if len(unsynced) > 0 {
		applications := "its Application"
		if len(unsynced) > 1 {
			applications = "their Applications"
		}
		steps = append(steps, "To repair "+prose.Names(unsynced, 5)+", sync "+applications+" in Argo CD.")
	}
	if len(drifted) == 0 {
		return steps
	}
	if !l.Workflow.Generated && l.Workflow.URL != "" {
		steps = append(steps, "The workflow "+link(inline(shorten(l.Workflow.Name, 100)), l.Workflow.URL)+" can `reapply` a Unit.")
	}
	step, unit := "To repair a Unit, ", "it"
	repair := remedy.Remedy{Operation: remedy.Reapply, Environment: l.run.Environment, Name: remedy.SomeUnit}
	if len(drifted) == 1 {
		step, unit, repair.Name = "To repair it, ", codeSpan(shorten(drifted[0], 300)), drifted[0]
	}
	if !l.Workflow.Generated { // the team has chosen the fields of its form, so the page names none
		step += "start a manual run that reapplies " + unit + ", or "
	}
	step += l.advising(prose).Run(repair) + "."
	const keep = "To keep a manual change, make the same change in Git"
	if l.run.Promotion == nil {
		return append(steps, step+" "+keep+".")
	}
	return append(steps, step, keep+", and "+l.promotionStep(drifted))
}
