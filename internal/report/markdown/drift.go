package markdown

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// DriftFacts is the context of a drift check that its issue shows.
type DriftFacts struct {
	// Since maps each Unit with unresolved drift to its first detection. It includes Units that this run could not check.
	Since map[string]time.Time
	Now   time.Time
	// Workflow and WorkflowURL identify a manual workflow that reapplies a Unit, if there is one.
	Workflow, WorkflowURL string
	// Applied are the Units that a drift repair changed, including consumers.
	Applied []report.UnitResult
}

// DriftIssue renders a drift check as the body of an issue, within the size limit of a comment.
func DriftIssue(run report.Run, o CommentOptions, facts DriftFacts) string {
	p := planPage{run: run, limit: cmp.Or(o.Limit, CommentLimit), fullText: o.FullText, site: newSite(o.ServerURL, o.Repository)}
	results := slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool { return u.Outcome != report.Drifted })
	slices.SortStableFunc(results, func(a, b report.UnitResult) int { return cmp.Compare(planRank(a), planRank(b)) })
	head := "The last check found no drift in " + codeSpan(run.Environment) + ".\n"
	if len(facts.unchecked(run).parts) > 0 {
		head = "The last check of " + codeSpan(run.Environment) + " was incomplete.\n"
	}
	if len(results) > 0 {
		head = "**" + wording.Plural(len(results), "unit has", "units have") + " drifted in " + codeSpan(run.Environment) + ".** " +
			"Reapply to restore the desired state, or update the source to keep the change.\n" + p.losses(results)
	}
	return page{head: head, where: p.where(), sections: []section{
		p.table(results), driftAges(results, facts), facts.remedies(run.Environment, results), facts.repairs(), facts.unchecked(run),
		p.details(results), p.refs(),
	}}.render(p.limit)
}

// repairs lists the changes of a drift repair.
func (f DriftFacts) repairs() section {
	s := section{name: "repair", open: "\n#### Repaired and updated\n\n"}
	for _, u := range f.Applied {
		text := "- " + codeSpan(shorten(u.Unit, 300)) + ": " + pastTense.Replace(u.Changes.String()) + " (" + why(u) + ")\n"
		for line := range strings.Lines(strings.TrimSuffix(changedResources(u, 1000), "\n")) {
			text += "  " + line
		}
		s.parts = append(s.parts, part{text, rankAttention})
	}
	return s
}

// unchecked lists the Units whose live state is unknown.
func (f DriftFacts) unchecked(run report.Run) section {
	reasons := map[string]string{}
	for name := range f.Since {
		reasons[name] = "not selected"
	}
	for _, u := range run.Units {
		if u.Outcome == report.Drifted || u.Outcome == report.Verified {
			delete(reasons, u.Unit)
		} else {
			reasons[u.Unit] = why(u)
		}
	}
	s := section{name: "unchecked unit", open: "\n#### Not checked\n\n"}
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		text := "- " + codeSpan(shorten(name, 300))
		if _, drifted := f.Since[name]; drifted {
			text += " (drifted at its last check)"
		}
		s.parts = append(s.parts, part{text + ": " + reasons[name] + "\n", rankWaiting})
	}
	return s
}

// driftAges lists when the drift of each Unit was first detected.
func driftAges(results []report.UnitResult, facts DriftFacts) section {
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

// remedies lists the workflow and the commands that reapply the Units.
func (f DriftFacts) remedies(environment string, results []report.UnitResult) section {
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
