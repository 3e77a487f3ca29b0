package markdown

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// RollbackPreview renders the target of a rollback and its changes to the desired documents.
func RollbackPreview(environment string, p report.RollbackPreview, problems []report.Problem, o Options) Topic {
	title := "Preview of the rollback of " + codeSpan(environment) + " to " + o.site().commitLink(p.Target)
	head := "\nReason: " + inline(p.Reason) + "\n"
	if len(p.Units) == 0 {
		head += "\nNo Unit changes.\n"
	} else {
		head += "\nThe rollback restores these Units and holds them until the hold is lifted. Units that read their outputs may run again.\n"
	}
	rows, diffs := proposedChanges(p.Units)
	rows.open = strings.TrimPrefix(rows.open, changesHeading)
	risks, remarks := layout{Options: o, run: report.Run{Problems: problems}}.problems()
	return newTopic(phrase.Changes, title, page{head: head, sections: []section{risks, rows, remarks, diffs}}, o.limit(SummaryLimit))
}

// RollbackTargets renders the choices of a rollback without a revision. input is the input that takes one of them.
func RollbackTargets(environment, input string, targets []report.ReleaseRow, o Options) Topic {
	title := "Rollback of " + codeSpan(environment) + " needs a revision"
	head := "\nNothing was changed. Run the rollback again with one of these revisions as " + codeSpan(input) + ".\n"
	rows := newTable("Revision", "Time (UTC)", "By", "State", "Services", "Release")
	for _, t := range targets {
		rows.addRow(rankAttention, o.site().commitLink(t.Revision), t.Time.UTC().Format("2006-01-02 15:04"), inline(shorten(t.By, 100)),
			string(t.State), inline(wording.Some(t.Services, 5)), cellCode(shorten(t.Description(report.LongestSubject), 1000)))
	}
	return newTopic(phrase.Failed, title, page{head: head, sections: []section{rows}}, o.limit(SummaryLimit))
}
