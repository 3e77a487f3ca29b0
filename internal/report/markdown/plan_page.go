package markdown

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A planPage renders a plan, both as a pull request comment and as a job summary. Most of its methods return one section of the page; the
// larger ones are in the other files plan_*.go. Drift issues, deployment outcomes and previews reuse some of those sections.
type planPage struct {
	run      report.Run
	limit    int    // the maximum size of the page in bytes
	fullText string // the URL of the full report, or ""
	site     site
	mermaid  string // the dependency graph, "" for none
	// graphSize is the number of Units in the graph, 0 for all.
	graphSize int
	// untrusted marks a plan that was made by code of another repository.
	untrusted bool
	reviewed  string // the head commit of the pull request
	// baseRef and base are the pull request's base branch and commit.
	baseRef, base string
	// withoutMerge marks a plan that no merge deploys.
	withoutMerge bool
}

func (p planPage) render() string {
	results, consumers := arrange(report.OwnChanges(p.run).Units)
	head := "### " + wording.Capitalize(p.run.Operation) + " " + codeSpan(shorten(p.run.Environment, 100)) + "\n\n" + PlanHeadline(p.run) + "\n"
	if p.untrusted {
		head += "\n_This plan was produced by untrusted code from another repository and may be inaccurate._\n"
	}
	sections := []section{
		p.table(results),
		p.consumers(consumers),
		p.problems(),
		p.details(results),
		p.checks(slices.Concat(results, consumers)),
		unauthored(p.run.Units),
		teardownApproval(p.run),
		p.nextSteps(),
		p.idle(results),
		p.unchanged(results),
	}
	sections = slices.Concat(sections, p.pending(), p.afterLift(), p.nextPromotion())
	sections = append(sections, summary{run: p.run, graphSize: p.graphSize}.graph(p.mermaid), p.refs())
	return page{head: head + p.losses(results), where: p.where(), sections: sections}.render(p.limit)
}

// where returns the sentence that says where to find the parts that the page omits.
func (p planPage) where() string {
	if p.fullText != "" {
		return "See the [full report](" + p.fullText + ")."
	}
	return "See the job log."
}

func (p planPage) problems() section {
	s := section{name: "problem", open: "\n#### Problems\n\n"}
	for _, problem := range report.AllProblems(p.run) {
		s.parts = append(s.parts, part{"- **" + string(problem.Severity) + "** " + codeSpan(shorten(problem.String(),
			2000)) + "\n", rankProblem})
	}
	return s
}

// unauthored lists deployed Units whose documents were removed, with the command that deletes each.
func unauthored(results []report.UnitResult) section {
	s := section{name: "removed unit", open: "\n**Removed from the source but still deployed.** To delete:\n\n"}
	for _, u := range results {
		if u.DeleteWith != "" {
			text := "- " + codeSpan(shorten(u.Unit, 300)) + ": " + codeSpan(shorten(u.DeleteWith, 1000)) + "\n"
			if u.Withdrawn() {
				text += "  Or " + report.KeepInForm + ".\n"
			}
			if u.Outcome != report.Planned && u.PlanText != "" && !u.Withdrawn() {
				plan := fenced(shortenLines(planDiff(u.PlanText), 6000), "diff")
				title := "Merging approves this teardown, but does not start it"
				if u.NeededApproval != "" {
					title = "This teardown will need approval"
				} else if u.Unrelated() {
					title = "This pull request does not review this teardown"
				}
				text += "\n" + folded(title, plan) + "\n"
			}
			s.parts = append(s.parts, part{text, rankAttention})
		}
	}
	return s
}

// teardownApproval shows the approval codes of all teardowns as one value to copy.
func teardownApproval(run report.Run) section {
	s := section{name: "list of approval codes"}
	if codes := report.TeardownApproval(run); codes != "" {
		s.parts = []part{{"\nTo approve the whole teardown, start a manual run with `approve` set to:\n\n" + fenced(codes, ""), rankAttention}}
	}
	return s
}

// unchanged lists the unchanged Units in a collapsed section.
func (p planPage) unchanged(results []report.UnitResult) section {
	return foldedNames(results, "unchanged", func(u report.UnitResult) bool {
		return planRank(u) == rankUnchanged && u.DeleteWith == "" && !runsWithoutChanges(u)
	})
}

// idle lists the Units that run without changes in a collapsed section, with their reasons, such as a rename.
func (p planPage) idle(results []report.UnitResult) section {
	var items []string
	for _, u := range results {
		if !runsWithoutChanges(u) {
			continue
		}
		item := codeSpan(shorten(u.Unit, 300))
		if reason := why(u); reason != "" {
			item += ": " + reason
		}
		items = append(items, item)
	}
	return foldedItems(items, "to run without changes")
}

// foldedNames returns a collapsed list of the names of the matching Units.
func foldedNames(results []report.UnitResult, label string, matches func(report.UnitResult) bool) section {
	var names []string
	for _, u := range results {
		if matches(u) {
			names = append(names, codeSpan(shorten(u.Unit, 300)))
		}
	}
	return foldedItems(names, label)
}

// foldedItems returns a collapsed list with one item for each Unit, titled with their number and the label.
func foldedItems(items []string, label string) section {
	if len(items) == 0 {
		return section{}
	}
	title := wording.Count(len(items), "unit") + " " + label
	s := section{name: "unit " + label, open: "\n<details><summary>" + title + "</summary>\n\n", close: "\n</details>\n"}
	for _, item := range items {
		s.parts = append(s.parts, part{"- " + item + "\n", rankUnchanged})
	}
	return s
}

// refs returns the footer with the revisions and tools of the run.
func (p planPage) refs() section {
	var texts []string
	add := func(plane, ref, rev string) {
		if rev == "" {
			return
		}
		text := plane
		if ref != "" {
			text += " " + codeSpan(ref) + " at"
		}
		texts = append(texts, text+" "+link(codeSpan(report.Abbreviate(rev)), p.site.commit(rev)))
	}
	if p.reviewed != "" && p.reviewed != p.run.SourceRevision {
		add("Commit", "", p.reviewed)
		add("merged as", "", p.run.SourceRevision)
	} else {
		add("Commit", "", p.run.SourceRevision)
	}
	if p.base != p.run.DesiredRevision { // they are equal for a candidate
		add("Base", p.baseRef, p.base)
	}
	add("Desired", p.run.DesiredRef, p.run.DesiredRevision)
	add("Observed", p.run.ObservedRef, p.run.ObservedRevision)
	if used := toolsOf(p.run); used != "" {
		texts = append(texts, codeSpan(used))
	}
	if p.fullText != "" {
		texts = append(texts, link("run", p.fullText))
	}
	if p.run.Duration > 0 {
		texts = append(texts, report.Duration(p.run.Duration))
	}
	if len(texts) == 0 {
		return section{}
	}
	return section{name: "revision line", parts: []part{{"\n<sub>" + strings.Join(texts, " · ") + "</sub>\n", rankRefs}}}
}
