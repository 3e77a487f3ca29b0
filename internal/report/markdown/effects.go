package markdown

import (
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// Effects renders the preview of an operation, for its approvers. Teardowns are omitted last.
func Effects(operation, environment string, e report.Effects, problems []report.Problem, o Options) Topic {
	rows := newTable("Unit", "Action", "Because")
	mark := phrase.Changes
	for _, u := range e.ByUnit() {
		action, rank := string(u.Action), rankAttention
		if u.Action.IsRisky() {
			action, rank, mark = bold(action), rankDestroyed, phrase.Risky
		}
		rows.addRow(rank, cellCode(shorten(u.Unit, 300)), action, o.withActors(o.advising(cell)).Because(report.UnitResult{Reason: u.Reason}))
	}
	head := ""
	for _, risk := range e.Risks {
		head += "\n> [!CAUTION]\n> " + prose.Text(risk) + "\n"
		mark = phrase.Risky
	}
	for _, note := range e.Notes {
		head += "\n" + prose.Text(shorten(note, 2000)) + "\n"
	}
	if len(e.Units)+len(e.Notes) == 0 {
		head += "\nNo Unit changes.\n"
	}
	risks, remarks := layout{Options: o, run: report.Run{Problems: problems, Units: resultsOf(e.Units)}}.problems()
	title := "Preview of " + codeSpan(operation) + " in " + codeSpan(environment)
	return newTopic(mark, title, page{head: head, sections: []section{risks, rows, remarks}}, SummaryLimit)
}

// ServiceRollbacks renders the rollbacks that let the other services continue, as fields of the workflow's form and as commands.
// othersWait adds the step that then deploys those.
func ServiceRollbacks(rollbacks []report.ServiceRollback, othersWait bool, o Options) Topic {
	head := "\nPush a fix, or roll back each failed service. It is then on hold, and stops no other service.\n"
	if othersWait {
		head += "\nOther services wait. After the rollback, choose `converge` for `all stages` to deploy them.\n"
	}
	s := section{name: "rollback"}
	for _, r := range rollbacks {
		rollback := r.Remedy()
		form := wording.Capitalize(o.inForm(prose, rollback)) + ", or run:"
		if line := o.commandBlock(rollback.Form(), ""); line != "" {
			form += line + "\n\nWith the environment's credentials, you can also run:"
		}
		s.parts = append(s.parts, part{"\n##### " + codeSpan(r.Service) + "\n\n" + form + "\n\n" + CodeBlock(rollback.Command()), rankFailed})
	}
	return newTopic(phrase.Waiting, stagesStopped, page{head: head, sections: []section{s}}, nextStageLimit)
}
