package markdown

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// RollbackPreview renders the target of a rollback and its changes to the desired documents. converge has the effects of the converge
// that follows, and may be nil.
func RollbackPreview(environment string, p report.RollbackPreview, converge *report.Effects, problems []report.Problem, o Options) Topic {
	title := "Preview of the rollback of " + codeSpan(environment) + " to " + o.site().commitLink(p.Target)
	o.Limit = o.limit(SummaryLimit)
	l := layout{Options: o, run: report.Run{Problems: problems}}
	further := furtherEffects(p, converge)
	for _, u := range p.Units {
		l.run.Focus = append(l.run.Focus, u.Unit)
	}
	for _, e := range further {
		l.run.Focus = append(l.run.Focus, e.Unit)
	}
	losses := l.losses(resultsOf(further))
	head := losses + "\nReason: " + inline(p.Reason) + "\n"
	switch {
	case len(p.Units) > 0:
		head += "\nThe rollback restores these Units and holds them until the hold is lifted.\n"
	case len(further) == 0:
		head += "\nNo Unit changes.\n"
	}
	rows, diffs := proposedChanges(p.Units)
	rows.open = strings.TrimPrefix(rows.open, changesHeading)
	others := l.effectTable(further, nil)
	others.open = "\nThe job also does this:\n" + others.open
	risks, remarks := l.problems()
	mark := phrase.Changes
	if losses != "" {
		mark = phrase.Risky
	}
	return newTopic(mark, title, page{head: head, sections: []section{risks, rows, others, remarks, diffs}}, o.Limit)
}

// furtherEffects returns the effects of a converge on the Units that its rollback does not restore.
func furtherEffects(p report.RollbackPreview, converge *report.Effects) []report.Effect {
	if converge == nil {
		return nil
	}
	restored := map[string]bool{}
	for _, u := range p.Units {
		restored[u.Unit] = true
	}
	return slices.DeleteFunc(slices.Clone(converge.Units), func(e report.Effect) bool { return restored[e.Unit] && !e.Action.Destroys() })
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
