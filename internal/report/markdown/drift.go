package markdown

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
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
			run.Units = append(run.Units, report.UnitResult{Unit: name, Outcome: report.Skipped, Reason: "not selected"})
		}
	}
	o.Repaired = len(facts.Applied)
	l := newLayout(run, o, CommentLimit)
	l.subject = phrase.DriftCheck
	l.drift = facts
	return l.render()
}

// repairs shows a drift repair as a deployment, and lists the resources that it changed.
func (l layout) repairs() []section {
	var changes []string
	for _, u := range l.drift.Applied {
		for line := range strings.Lines(changedResources(u, 1000)) {
			changes = append(changes, codeSpan(shorten(u.Unit, 300))+": "+strings.TrimSpace(strings.TrimPrefix(line, "-")))
		}
	}
	repair := layout{Options: l.Options, run: l.run, subject: phrase.Deployment}
	return []section{repair.table(l.drift.Applied), foldedList("The resources that the repair changed", "repaired resource", changes)}
}

// unchecked lists the Units whose live state a drift check has not found out.
func (l layout) unchecked() section {
	if l.subject != phrase.DriftCheck {
		return section{}
	}
	var items []string
	for _, u := range l.run.Units {
		if u.Outcome == report.Drifted || u.Outcome == report.Verified {
			continue
		}
		item := codeSpan(shorten(u.Unit, 300))
		if _, drifted := l.drift.Since[u.Unit]; drifted {
			item += " (drifted at its last check)"
		}
		items = append(items, item+": "+cmp.Or(prose.Because(u), inline(string(u.Outcome))))
	}
	return foldedList(wording.Plural(len(items), "Unit was", "Units were")+" not checked", "unchecked Unit", items)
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

// driftSteps says how to repair the drift, or to keep it.
func (l layout) driftSteps() (steps []string) {
	const keep = "To keep a manual change, make the same change in Git."
	drifted := report.Named(l.run, report.Drifted)
	if len(report.Named(l.run, report.Failed)) > 0 {
		steps = append(steps, "Fix the cause of the error, or "+link("run the job again", l.FullText)+".")
	}
	switch {
	case len(drifted) == 0:
		return steps
	case l.Workflow.Generated && len(drifted) == 1:
		return append(steps, "To repair it, "+l.operation("reapply")+" and the unit "+prose.Names(drifted, 1)+". "+keep)
	case l.Workflow.Generated:
		return append(steps, "To repair a Unit, "+l.operation("reapply")+" and its name. "+keep)
	case l.Workflow.URL != "":
		steps = append(steps, "The workflow "+link(inline(shorten(l.Workflow.Name, 100)), l.Workflow.URL)+" can `reapply` a Unit.")
	}
	command := "gitopsctr reconcile --environment " + shorten(l.run.Environment, 100) + " --unit "
	if len(drifted) == 1 {
		return append(steps, "To repair it, run "+codeSpan(command+shorten(drifted[0], 300)+" --reapply")+". "+keep)
	}
	return append(steps, "To repair a Unit, run "+codeSpan(command+"NAME --reapply")+". "+keep)
}
