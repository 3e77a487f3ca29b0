package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// RolledBack renders the outcome of a pull request whose change a run has taken out. lacking are the Units that do not run the change.
// The page has the run's notices about the holds of those Units, which say who has rolled them back, and why.
func RolledBack(run report.Run, lacking []string, o Options) string {
	isOther := func(p report.Problem) bool {
		return p.Severity != report.Notice || p.Explanation == nil || !slices.ContainsFunc(p.Explanation.Remedies, isLift)
	}
	run.Problems = slices.DeleteFunc(slices.Clone(run.Problems), isOther)
	run.Focus, run.Lineage = lacking, nil
	l := newLayout(run, o, CommentLimit)
	_, holds := l.problems()
	return l.render(rolledBackHeadline(run.Environment, lacking), page{where: l.where(), sections: []section{holds}})
}

// RolledBackHeadline returns the first line of that page, for the marker of its comment.
func RolledBackHeadline(environment string, lacking []string) string {
	return rolledBackHeadline(environment, lacking).String()
}

func rolledBackHeadline(environment string, lacking []string) phrase.Headline {
	const named = 3
	return phrase.Headline{Mark: phrase.Paused,
		Text: "Rolled back in " + codeSpan(shorten(environment, 100)) + ": this change does not run in " + prose.Names(lacking, named)}
}
