package markdown

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// Approvals renders the blocked changes that approval codes let the next job deploy, for the approvers of that job.
func Approvals(environment string, codes []report.ApprovalCode, o Options) Topic {
	o.Limit = nextStageLimit
	l := layout{Options: o}
	var units []report.UnitResult
	var sections []section
	for _, a := range codes {
		if a.Known() {
			units = append(units, approvedPlan(a))
			sections = append(sections, l.approvedChanges(a))
		}
	}
	losses, unknown := l.losses(units), unknownLosses(codes)
	mark, effect := phrase.Changes, "deploys blocked changes"
	switch {
	case losses != "":
		mark, effect = phrase.Risky, "destroys or replaces resources"
	case unknown != "":
		mark, effect = phrase.Risky, "may destroy or replace resources"
	}
	title := "Approval for " + codeSpan(environment) + ": the next job " + effect
	where := "The blocked run has the whole plan."
	if slices.ContainsFunc(codes, func(a report.ApprovalCode) bool { return a.Planned }) {
		where = "The log has the whole plan."
	}
	return newTopic(mark, title, page{head: losses + unknown, sections: sections, where: where}, o.Limit)
}

// Unapproved is the topic of a promotion that ends after its plan, because it lacks an approval code.
func Unapproved(environment string, cause report.Problem, o Options) Topic {
	return o.problemTopic(phrase.Failed, "Promotion to "+codeSpan(environment)+" needs an approval", cause)
}

// OtherPlan is the topic of a promotion whose plan is not the one that its ID names.
func OtherPlan(environment string, cause report.Problem, o Options) Topic {
	return o.problemTopic(phrase.Failed, "The plan for "+codeSpan(environment)+" has changed", cause)
}

// Release is the topic with the runs that release a plan.
func Release(e *report.Explanation, o Options) Topic {
	o = o.recordingRuns()
	steps := []string{wording.Capitalize(prose.Clause(e.Fact)) + "."}
	for _, r := range e.Remedies {
		steps = append(steps, o.withCommandLines(o.remedyStep(r), ""))
	}
	return Topic{headline: phrase.Headline{Text: "Release"}, body: "\n" + strings.Join(steps, "\n\n") + "\n"}
}

// approvedPlan converts the losses that a code approves into the result of a plan, about which a layout can warn.
func approvedPlan(a report.ApprovalCode) report.UnitResult {
	u := report.UnitResult{Unit: a.Unit, Outcome: report.Planned, Forecast: &report.Forecast{Teardown: a.Whole == changeset.Destroy}}
	for _, c := range a.Changes {
		switch changeset.Action(c.Action) {
		case changeset.Destroy:
			u.Changes.Destroy++
		case changeset.Replace:
			u.Changes.Replace++
		}
		u.Changes.Resources = append(u.Changes.Resources, c)
	}
	return u
}

// unknownLosses returns the warning about the codes whose losses are not all known, or "".
func unknownLosses(codes []report.ApprovalCode) string {
	const named = 20
	var unrecorded, unlisted []string
	for _, a := range codes {
		if !a.Known() {
			unrecorded = append(unrecorded, a.Unit)
		} else if a.UnlistedLosses {
			unlisted = append(unlisted, a.Unit)
		}
	}
	text := ""
	if len(unrecorded) > 0 {
		text += "\n> [!CAUTION]\n> " + prose.Names(slices.Compact(unrecorded), named) + " may destroy or replace resources: no blocked run has " +
			"recorded what the approval allows. Read the plan that printed the code.\n"
	}
	if len(unlisted) > 0 {
		text += "\n> [!CAUTION]\n> " + prose.Names(unlisted, named) + " may destroy or replace resources that are not listed here. " +
			"Read the plan of the blocked run.\n"
	}
	return text
}

// approvedChanges lists the changes of a known code.
func (l layout) approvedChanges(a report.ApprovalCode) section {
	changes := link("blocked changes", l.site().workflowRun(a.RunURL))
	if a.Planned {
		changes = "changes of the plan"
	}
	s := section{name: "change", open: "\n" + codeSpan(a.Code) + " approves these " + changes + ":\n\n"}
	add := func(rank int, text string) { s.parts = append(s.parts, part{"- " + text + "\n", rank}) }
	switch {
	case a.Whole == changeset.Destroy:
		add(rankDestroyed, bold("destroy")+" the Unit")
	case a.Whole != "":
		add(rankAttention, "run the Unit; effects not shown")
	}
	for _, c := range a.Changes {
		action, rank := inline(shorten(c.Action, 100)), rankAttention
		if changeset.Action(c.Action).Destructive() {
			action, rank = bold(action), rankDestroyed
		}
		if c.HoldsData { // the harmless losses of another Unit must not displace it
			rank = rankFailed
		}
		add(rank, action+" "+codeSpan(shorten(c.Address, 400))+dataMark(c))
	}
	if a.Omitted > 0 {
		add(rankAttention, "and "+wording.Count(a.Omitted, "more change"))
	}
	if len(s.parts) == 0 { // as for a failed check of an empty plan
		add(rankAttention, "none that the plan names")
	}
	return s
}
