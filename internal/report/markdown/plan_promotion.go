package markdown

import "github.com/gitopsctr/gitopsctr/internal/report"

// nextPromotion renders the changes that wait for a promotion. They get their own sections, because the merge does not deploy them.
func (p planPage) nextPromotion() []section {
	return p.later(p.run.NextPromotion, "promotion warning", "Next promotion",
		"Merging does not deploy or approve these changes. The next promotion brings them, and its own plan is their review.")
}

// afterLift renders the changes of the services that are left out.
func (p planPage) afterLift() []section {
	return p.later(p.run.AfterLift, "hold warning", "On hold", "These changes are deployed only after the hold is lifted.")
}

// later renders changes that a later run deploys, below a title and an explanation.
func (p planPage) later(units []report.UnitResult, name, title, text string) []section {
	if len(units) == 0 {
		return nil
	}
	p.limit /= 2
	results, consumers := arrange(units)
	intro := "\n#### " + title + "\n\n" + text + "\n" + p.losses(results)
	details := p.details(results)
	details.open = "\n"
	return []section{{name: name, parts: []part{{intro, rankFailed}}},
		p.table(results), p.consumers(consumers), details, p.idle(results)}
}

// promotionHeadline returns the end of a PlanHeadline, which summarizes the pending work, the next promotion and the changes on hold, if any.
func promotionHeadline(run report.Run) string {
	return laterHeadline("already pending", unrelatedWork(run)) +
		laterHeadline("next promotion", run.NextPromotion) + laterHeadline("on hold", run.AfterLift)
}

func laterHeadline(label string, units []report.UnitResult) string {
	if len(units) == 0 {
		return ""
	}
	c := report.CountPlan(report.Run{Units: units})
	mark := ""
	if c.Destructive() || c.Forgets()+c.Failed > 0 {
		mark = "⚠️ "
	}
	return " · " + mark + "**" + label + ": " + c.String() + "**"
}
