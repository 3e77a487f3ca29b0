package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// DriftFacts are what an issue about drift tells beside the verify itself.
type DriftFacts struct {
	// Since is when a Unit was first found to differ, by its name.
	Since map[string]time.Time
	Now   time.Time
	// Workflow is the name of a workflow that reapplies a Unit when it is started by hand, WorkflowURL its page; "" for none.
	Workflow, WorkflowURL string
}

// DriftIssue renders a verify as the text of an issue: which Units differ from the world, how and since when, and what puts them right.
// It never exceeds the limit of a comment. For a run without drift it says that everything is as desired.
func DriftIssue(run Run, o CommentOptions, facts DriftFacts) string {
	p := planPage{run: run, limit: cmp.Or(o.Limit, CommentLimit), fullText: o.FullText, site: newSite(o.ServerURL, o.Repository)}
	drifted := named(run.Units, Drifted)
	if len(drifted) == 0 {
		return "Every unit of " + codeSpan(run.Environment) + " is as its desired document says.\n"
	}
	results := slices.DeleteFunc(slices.Clone(run.Units), func(u UnitResult) bool { return u.Outcome != Drifted })
	slices.SortStableFunc(results, func(a, b UnitResult) int { return cmp.Compare(planRank(a), planRank(b)) })
	verb := " differ"
	if len(drifted) == 1 {
		verb = " differs"
	}
	head := units(len(drifted)) + " of " + codeSpan(run.Environment) + verb + " from the world. " +
		"A converge does not repair this by itself: reapply the unit, or change its source to what the world is now.\n" + p.losses(results)
	page := page{head: head, where: p.where(),
		sections: []section{p.table(results), driftAges(results, facts), facts.remedies(run.Environment, results),
			p.details(results), p.refs()}}
	return page.render(p.limit)
}

// driftAges tell since when each Unit differs.
func driftAges(results []UnitResult, facts DriftFacts) section {
	s := section{name: "age", open: "\n"}
	for _, u := range results {
		if since, known := facts.Since[u.Unit]; known {
			s.parts = append(s.parts, part{fmt.Sprintf("- %s since %s (%s)\n", codeSpan(shorten(u.Unit, 300)),
				since.UTC().Format("2006-01-02 15:04 UTC"), driftAge(facts.Now.Sub(since))), rankPlan})
		}
	}
	return s
}

func driftAge(d time.Duration) string {
	switch hours := int(d.Hours()); {
	case hours < 1:
		return "less than an hour"
	case hours < 48:
		return wording.Count(hours, "hour")
	default:
		return wording.Count(hours/24, "day")
	}
}

// remedies are how each Unit is reapplied: by a workflow of the repository, if it has one, and by hand.
func (f DriftFacts) remedies(environment string, results []UnitResult) section {
	s := section{name: "command", open: "\n**To reapply**"}
	if f.WorkflowURL != "" {
		s.open += fmt.Sprintf(", run the workflow [%s](%s) with the operation `reapply` and the unit, or",
			inline(f.Workflow), f.WorkflowURL)
	}
	s.open += ":\n\n"
	for _, u := range results {
		s.parts = append(s.parts, part{"- " + codeSpan(strings.Join([]string{"gitopsctr reconcile --environment",
			environment, "--unit", shorten(u.Unit, 300), "--reapply"}, " ")) + "\n", rankPlan})
	}
	return s
}
