package markdown

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// RollbackPreview renders the services and the releases of a rollback. converge has the effects of the converge that follows, and may be nil.
func RollbackPreview(environment string, p report.RollbackPreview, converge *report.Effects, problems []report.Problem, o Options) Topic {
	const named = 5
	o.Limit = o.limit(SummaryLimit)
	l := layout{Options: o, run: report.Run{Problems: problems}}
	effects := rollbackEffects(p, converge)
	for _, e := range effects {
		l.run.Focus = append(l.run.Focus, e.Unit)
	}
	var services []string
	withdrawn := map[string]report.ReleaseName{}
	for _, u := range p.Units {
		withdrawn[u.Unit] = u.From
		services = append(services, u.Service)
	}
	slices.Sort(services)
	subjects := prose.Names(slices.Compact(services), named)

	losses := l.losses(resultsOf(effects))
	title, head := "Preview of the rollback of "+codeSpan(environment), losses+"\nReason: "+inline(p.Reason)+"\n"
	switch {
	case len(p.Units) > 0:
		title = "Preview of the rollback of " + subjects + " in " + codeSpan(environment)
		head += "\nThe rollback restores " + subjects + " as of " + o.site().commitLink(p.Target) + ", and places a hold so that no deployment undoes it.\n"
	case len(effects) == 0:
		head += "\nNo Unit changes.\n"
	}
	risks, remarks := l.problems()
	mark := phrase.Changes
	if losses != "" {
		mark = phrase.Risky
	}
	return newTopic(mark, title, page{head: head, sections: []section{risks, l.effectTable(effects, nil, withdrawn), remarks}}, o.Limit)
}

// rollbackEffects returns the effects on the restored Units, and then the other effects of the converge, which may be nil. The converge
// decides the action on a restored Unit. If it has none, the Unit runs the restored version already, and is only held.
func rollbackEffects(p report.RollbackPreview, converge *report.Effects) (effects []report.Effect) {
	position := map[string]int{}
	for i, u := range p.Units {
		position[u.Unit] = i
		if converge != nil {
			u.Action = report.EffectHold
		}
		effects = append(effects, u.Effect)
	}
	if converge == nil {
		return effects
	}
	for _, e := range converge.Units {
		switch i, restored := position[e.Unit]; {
		case !restored:
			effects = append(effects, e)
		case e.Action.Destroys() || e.Action == report.EffectFail:
			effects[i] = e
		default:
			effects[i].Action, effects[i].Document, effects[i].DocumentLine = e.Action, e.Document, e.DocumentLine
		}
	}
	return effects
}

// rollbackToPrevious completes the entries of a rollback without a revision.
func rollbackToPrevious(run dispatch.Run) dispatch.Run {
	return run.With(dispatch.Approve, "").With(dispatch.Revision, "previous").With(dispatch.Reason, cmp.Or(run.Get(dispatch.Reason), "faulty release"))
}

// RollbackTargets renders the choices of a rollback without a revision. input is the input that takes one of them.
func RollbackTargets(environment, input string, targets []report.ReleaseRow, o Options) Topic {
	title := "Rollback of " + codeSpan(environment) + " needs a revision"
	head := "\nNothing was changed. Run the rollback again with one of these revisions as " + codeSpan(input) + ".\n"
	if !o.Workflow.Run.IsZero() {
		o = o.recordingRuns()
		step := o.starting(prose, rollbackToPrevious(o.Workflow.Run), longestArgument)
		head = "\nNothing was changed. To restore the previous release, " + o.withCommandLines(step+".", "") + "\nFor another release, enter one of these revisions instead.\n"
	}
	rows := newTable("Revision", "Time (UTC)", "By", "State", "Services", "Release")
	for _, t := range targets {
		rows.addRow(rankAttention, o.site().commitLink(t.Revision), t.Time.UTC().Format("2006-01-02 15:04"), o.withActors(cell).Code(shorten(t.By, 300)),
			string(t.State), inline(wording.Some(t.Services, 5)), cellCode(shorten(t.Description(report.LongestSubject), 1000)))
	}
	return newTopic(phrase.Failed, title, page{head: head, sections: []section{rows}}, o.limit(SummaryLimit))
}
