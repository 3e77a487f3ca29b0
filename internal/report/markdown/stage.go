package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// nextStageLimit is the size of NextStage in bytes. It fits between SummaryLimit and the runner's limit.
const nextStageLimit = 40_000

// A StagePlan is the documents-only plan of one environment of a stage.
type StagePlan struct {
	report.Run
	// Warnings mark Units, by name.
	Warnings map[string]string
}

// NextStage renders the commit and the Units that the next stage deploys, for its approvers. plans has a documents-only plan
// for each environment of the stage that has work to do.
func NextStage(commit string, plans []StagePlan, o Options) string {
	subject := "the published documents as they are"
	if commit != "" {
		subject = "commit " + o.site().commitLink(commit)
	}
	o.Limit = nextStageLimit / max(1, len(plans))
	var sections []section
	for _, plan := range plans {
		l := layout{Options: o, run: plan.Run, subject: phrase.Plan}
		head := heading(phrase.Waiting, "Next: deployment to "+codeSpan(plan.Environment)) + l.losses(plan.Units) +
			"\nThe next job deploys " + subject + ". This list compares documents and source files; no plan has run.\n"
		risks, remarks := l.problems()
		sections = append(sections, section{name: "environment", open: "\n", parts: []part{{head, rankFailed}}},
			risks, l.pendingUnits(plan.Warnings), remarks)
	}
	return page{sections: sections}.render(nextStageLimit-1) + "\n"
}

// pendingUnits lists the Units that a converge would run, wait for or tear down, with their warnings.
func (l layout) pendingUnits(warnings map[string]string) section {
	rows := slices.DeleteFunc(slices.Clone(l.run.Units), func(u report.UnitResult) bool { return pendingAction(u) == "" })
	if len(rows) == 0 {
		remark := "\nDocuments change, but no Unit is expected to run.\n"
		if l.run.Result == report.RunFailed {
			remark = "\nThe documents could not be compared. The log has the error.\n"
		}
		return section{name: "remark", parts: []part{{remark, rankFailed}}}
	}
	action := func(u report.UnitResult) string {
		if warning := warnings[u.Unit]; warning != "" {
			return pendingAction(u) + " ⚠️ " + bold(inline(warning))
		}
		return pendingAction(u)
	}
	release := func(u report.UnitResult) string { return l.site().release(u.Release) }
	return l.unitTable(rows, column{"Action", action}, column{"Because", cell.Because}, column{"Release", release})
}

// pendingAction returns the action of a converge on a Unit, or "" if it has none.
func pendingAction(u report.UnitResult) string {
	switch {
	case u.Teardown():
		return bold(string(report.EffectTearDown))
	case u.Outcome == report.Failed:
		return bold("fails")
	case u.Outcome == report.Waiting:
		return "deploy when its inputs are ready"
	case u.Outcome == report.Planned:
		return string(report.EffectDeploy)
	}
	return ""
}

// Declined renders the summary of a deployment that did not start.
func Declined(environment string, reason report.Problem) string {
	return heading(phrase.Failed, "Deployment to "+codeSpan(environment)+" was declined") + "\n" + inline(wording.Capitalize(reason.String())) + "\n"
}
