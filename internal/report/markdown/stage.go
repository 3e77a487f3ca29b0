package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// nextStageLimit is the size of NextStage in bytes. It fits between SummaryLimit and the runner's limit.
const nextStageLimit = 40_000

// A StagePlan is the predicted converge of one environment of a stage.
type StagePlan struct {
	// Run has its problems, and the commit whose documents it applies, if any.
	report.Run
	Effects []report.Effect
	// Warnings mark Units, by name.
	Warnings map[string]string
}

// NextStage renders the commit and the Units that the next stage deploys, for its approvers. plans has an entry for each environment of
// the stage that has work to do. Environments with the same work share a topic, and the rare work comes first.
func NextStage(plans []StagePlan, o Options) (topics []Topic) {
	o.Limit = nextStageLimit
	groups := lists.RareFirst(plans, func(plan StagePlan) string {
		if plan.Result == report.RunFailed {
			return ""
		}
		return plan.withoutLinks().page(o).whole()
	})
	o.Limit /= max(1, len(groups))
	for _, group := range groups {
		var names []string
		for _, plan := range group {
			names = append(names, plan.Environment)
		}
		plan := group[0]
		if len(group) > 1 {
			plan = plan.withoutLinks()
		}
		topics = append(topics, newTopic(phrase.Waiting, "Next: deployment to "+prose.Names(names, namedMembers), plan.page(o), o.Limit))
	}
	return topics
}

func (plan StagePlan) page(o Options) page {
	l := layout{Options: o, run: plan.Run, groups: phrase.Grouping{Subject: phrase.Plan}}
	risks, remarks := l.problems()
	return page{head: l.losses(resultsOf(plan.Effects)) + "\n" + l.nextJob(plan) + "\n",
		sections: []section{risks, l.effectTable(plan.Effects, plan.Warnings, nil), remarks}}
}

// withoutLinks returns a copy whose rows do not link to their documents, which belong to one environment.
func (plan StagePlan) withoutLinks() StagePlan {
	plan.Effects = slices.Clone(plan.Effects)
	for i := range plan.Effects {
		plan.Effects[i].Document, plan.Effects[i].DocumentLine = "", 0
	}
	return plan
}

// nextJob introduces the rows of a plan, or says why it has none.
func (l layout) nextJob(plan StagePlan) string {
	subject := "The next job deploys no new commit."
	if plan.SourceRevision != "" {
		subject = "The next job deploys commit " + l.site().commitLink(plan.SourceRevision) + "."
	}
	switch {
	case plan.Result == report.RunFailed:
		return "The documents could not be compared. The log has the error."
	case plan.Result == report.RunStale:
		return "The next job will deploy nothing, because a change was withdrawn."
	case len(plan.Effects) == 0:
		return subject + " No Unit is expected to run."
	}
	return subject + " This list compares documents and source files; no plan has run."
}

// effectTable lists the effects of a converge, with the warnings about their Units and the releases that they leave, both by Unit.
func (l layout) effectTable(effects []report.Effect, warnings map[string]string, from map[string]report.ReleaseName) section {
	actions := map[string]string{}
	for _, e := range effects {
		text := string(e.Action)
		if e.Action.Destroys() || e.Action == report.EffectFail {
			text = bold(text)
		}
		if warning := warnings[e.Unit]; warning != "" {
			text += " ⚠️ " + bold(inline(warning))
		}
		actions[e.Unit] = text
	}
	action := func(u report.UnitResult) string { return actions[u.Unit] }
	release := func(u report.UnitResult) string {
		old, next := l.site().release(from[u.Unit]), l.site().release(u.Release)
		if old == "" || next == "" || old == next {
			return next
		}
		return old + " → " + next
	}
	return l.unitTable(resultsOf(effects), column{"Action", action}, column{"Because", cell.Because}, column{"Release", release})
}

// resultsOf converts effects into the results of a plan, which a layout can rank, link and warn about.
func resultsOf(effects []report.Effect) (units []report.UnitResult) {
	for _, e := range effects {
		u := report.UnitResult{Unit: e.Unit, Outcome: report.Planned, Reason: e.Reason, Document: e.Document, DocumentLine: e.DocumentLine,
			SourceDir: e.SourceDir, Release: e.Release,
			Forecast: &report.Forecast{Teardown: e.Action.Destroys(), Retention: e.Retention, Remade: e.Recreated}}
		if e.Action == report.EffectFail {
			units = append(units, u.WithErrorText(e.Reason.String()))
			continue
		}
		units = append(units, u)
	}
	return units
}

// Declined is the topic of a deployment that did not start.
func Declined(environment string, o Options, causes ...report.Problem) Topic {
	return o.problemTopic(markOf(causes[0]), "Deployment to "+codeSpan(environment)+" was declined", causes...)
}

// UnfinishedPromotion is the topic of a promotion that a push or the schedule leaves alone.
func UnfinishedPromotion(environment string, cause report.Problem, o Options) Topic {
	return o.problemTopic(markOf(cause), "A promotion to "+codeSpan(environment)+" is unfinished", cause)
}

// OutdatedTemplate is the topic of a template that could not follow its repository.
func OutdatedTemplate(cause report.Problem, o Options) Topic {
	return o.problemTopic(markOf(cause), "A template may be outdated", cause)
}

const stagesStopped = "Later stages are stopped"

// StagesStopped says why a job starts no later stage.
func StagesStopped(cause report.Problem, o Options) Topic {
	return o.problemTopic(markOf(cause), stagesStopped, cause)
}

// NoNextJob is the topic of an error after the operation of a step.
func NoNextJob(cause report.Problem, o Options) Topic {
	return o.problemTopic(markOf(cause), "No further job is started", cause)
}

// NothingToDeploy is the topic of a run that has no stage to start. waiting are the environments with edits that wait for a promotion.
func NothingToDeploy(waiting []string) Topic {
	t := Options{}.problemTopic(phrase.Settled, "This run has nothing to deploy")
	if len(waiting) > 0 {
		t.body = "\nChanges wait for a promotion to " + prose.Names(waiting, 10) + ". The operation `status` lists them.\n"
	}
	return t
}

// StageDifferences is the topic of a stage whose environments run different releases.
func StageDifferences(problems []report.Problem, o Options) Topic {
	return o.problemTopic(phrase.Waiting, "The environments of the stage differ", problems...)
}

func markOf(cause report.Problem) phrase.Mark {
	if cause.Severity == report.Error {
		return phrase.Failed
	}
	return phrase.Waiting
}
