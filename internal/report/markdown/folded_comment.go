package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// foldedTitle names no other environment and claims no equality. A re-run may change the other plan, and its job cannot edit this comment.
const foldedTitle = "Show the plan"

// FoldedComment renders a whole Comment with all but its headline and its footer folded, for a plan that the reader has seen in another
// environment. It returns "" if the plan must stay open because of a loss or an error, or has nothing to fold.
func FoldedComment(run report.Run, o Options) string {
	l := newLayout(run, o, CommentLimit)
	units := l.plannedUnits()
	if !l.isComparable() || len(units) == 0 || slices.ContainsFunc(units, phrase.IsDestructive) {
		return ""
	}
	headline, body := l.whole()
	return heading(headline.Mark, headline.Text) + "\n" + folded(foldedTitle, body.whole()) + l.footer()
}

// IsCut reports whether the Comment of a run omits or shortens a part to fit its limit.
func IsCut(run report.Run, o Options) bool {
	l := newLayout(run, o, CommentLimit)
	return len(l.framed(l.whole()).whole()) > l.Limit
}
