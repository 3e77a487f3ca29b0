package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// The plan for a promoted environment is often empty, because only a promotion deploys the pull request's changes. Its page then is
// about that promotion.

const (
	promotedText = "Merging does not deploy or approve these changes. The next promotion brings them, and its own plan is their review."
	heldText     = "Merging does not deploy these changes, and a hold keeps them out of the next promotion."
)

// whole returns the headline of a run's page, and the parts between that and the footer.
func (l layout) whole() (phrase.Headline, page) {
	if !phrase.OnlyPromotes(l.run) {
		return prose.Headline(l.run), l.page()
	}
	held, promoted := report.SplitHeld(l.run.NextPromotion)
	risks, remarks := l.problems()
	head, changes := l.untrustedNote(), []section(nil)
	if len(promoted) > 0 {
		var losses string
		losses, changes = l.laterChanges(promoted, openLines)
		head += "\n" + promotedText + "\n" + losses
	}
	sections := slices.Concat([]section{risks}, changes, []section{remarks}, l.later(held, "On hold", heldText),
		[]section{l.graph(), l.stepSection(layout.nextSteps)})
	return prose.NextPromotion(l.run), page{head: head, where: l.where(), sections: sections}
}
