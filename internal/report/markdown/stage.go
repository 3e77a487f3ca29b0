package markdown

import (
	"slices"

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
func NextStage(commit string, plans []StagePlan, o Options) (topics []Topic) {
	subject := "the published documents as they are"
	if commit != "" {
		subject = "commit " + o.site().commitLink(commit)
	}
	o.Limit = nextStageLimit / max(1, len(plans))
	for _, plan := range plans {
		l := layout{Options: o, run: plan.Run, groups: phrase.Grouping{Subject: phrase.Plan}}
		head := l.losses(plan.Units) + "\nThe next job deploys " + subject + ". This list compares documents and source files; no plan has run.\n"
		risks, remarks := l.problems()
		body := page{head: head, sections: []section{risks, l.pendingUnits(plan.Warnings), remarks}}
		topics = append(topics, newTopic(phrase.Waiting, "Next: deployment to "+codeSpan(plan.Environment), body, o.Limit))
	}
	return topics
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
	case u.Is(report.Failed):
		return bold("fails")
	case u.Is(report.Waiting):
		return "deploy when its inputs are ready"
	case u.Outcome == report.Planned:
		return string(report.EffectDeploy)
	}
	return ""
}

// Declined is the topic of a deployment that did not start.
func Declined(environment string, cause report.Problem) Topic {
	return problemTopic(markOf(cause), "Deployment to "+codeSpan(environment)+" was declined", cause)
}

const stagesStopped = "Later stages are stopped"

// StagesStopped says why a job starts no later stage.
func StagesStopped(cause report.Problem) Topic {
	return problemTopic(markOf(cause), stagesStopped, cause)
}

// UpToDate is the topic of a run that has no stage to start.
func UpToDate() Topic {
	return problemTopic(phrase.Settled, "There is nothing to do: every environment of the workflow is up to date")
}

func markOf(cause report.Problem) phrase.Mark {
	if cause.Severity == report.Error {
		return phrase.Failed
	}
	return phrase.Waiting
}
