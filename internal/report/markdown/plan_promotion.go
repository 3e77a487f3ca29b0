package markdown

import "github.com/gitopsctr/gitopsctr/internal/report"

// nextPromotion renders the changes that wait for a promotion. They get their own sections, because the merge does not deploy them.
func (p planPage) nextPromotion() []section {
	if len(p.run.NextPromotion) == 0 {
		return nil
	}
	p.limit /= 2
	results, consumers := arrange(p.run.NextPromotion)
	intro := "\n#### Next promotion\n\nMerging does not deploy or approve these changes. The next promotion brings them, " +
		"and its own plan is their review.\n" + p.losses(results)
	details := p.details(results)
	details.open = "\n"
	return []section{{name: "promotion warning", parts: []part{{intro, rankFailed}}},
		p.table(results), p.consumers(consumers), details, p.idle(results)}
}

// promotionHeadline returns the end of a PlanHeadline, which summarizes the next promotion, or "" if there is none.
func promotionHeadline(run report.Run) string {
	if len(run.NextPromotion) == 0 {
		return ""
	}
	c := report.CountPlan(report.Run{Units: run.NextPromotion})
	mark := ""
	if c.Destructive() || c.Forgets()+c.Failed > 0 {
		mark = "⚠️ "
	}
	return " · " + mark + "**next promotion: " + c.String() + "**"
}
