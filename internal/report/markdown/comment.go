package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// CommentLimit is the maximum size of a comment. Forges count UTF-16 code units, of which there are never more than UTF-8 bytes.
const CommentLimit = 65_536

// CommentOptions configure a comment or issue.
type CommentOptions struct {
	// ServerURL and Repository ("owner/name") make links; without them there are none.
	ServerURL, Repository string
	// Untrusted marks a plan that untrusted code produced.
	Untrusted bool
	// FullText is the URL of the workflow run that has the full report, or "".
	FullText string
	// Head is the head commit of the pull request, or "". The plan may be of its merge commit.
	Head string
	// BaseRef and Base are the pull request's base branch and commit, if known.
	BaseRef, Base string
	// Limit is the maximum size in bytes; 0 means CommentLimit.
	Limit int
}

// Comment renders a plan as a pull request comment, in dependency order below a warning about destructive changes.
// External text is escaped and cannot mention users. The result fits the limit, lists the omitted parts and
// always counts the destroyed resources.
func Comment(run report.Run, o CommentOptions) string {
	return planPage{run: run, limit: cmp.Or(o.Limit, CommentLimit), fullText: o.FullText,
		site: newSite(o.ServerURL, o.Repository), untrusted: o.Untrusted, reviewed: o.Head, baseRef: o.BaseRef, base: o.Base}.render()
}

// PlanHeadline summarizes the plan of an environment in one line of Markdown.
func PlanHeadline(run report.Run) string {
	if run.Result == report.RunFailed && len(run.Units) == 0 {
		return "❌ **" + codeSpan(shorten(run.Environment, 100)) + ": the plan failed**"
	}
	c := report.CountPlan(run)
	mark := ""
	if c.Failed > 0 {
		mark = "❌ "
	}
	if c.Destructive() || c.Forgets() > 0 {
		mark += "⚠️ "
	}
	if mark == "" {
		mark = "📝 "
		if c.Change+c.Run+c.Unplanned+c.Waiting == 0 {
			mark = "✅ "
		}
	}
	return mark + "**" + codeSpan(shorten(run.Environment, 100)) + ": " + c.String() + "**" + promotionHeadline(run)
}

// planPage renders a plan for the comment and for the job summary alike.
type planPage struct {
	run      report.Run
	limit    int
	fullText string
	site     site
	mermaid  string // the dependency graph, "" for none
	// graphSize is the number of Units in the graph, 0 for all.
	graphSize int
	// untrusted plans were made by code of another repository.
	untrusted bool
	reviewed  string // the head of the pull request
	// baseRef and base are the pull request's base branch and commit.
	baseRef, base string
	// withoutMerge marks a plan that no merge deploys.
	withoutMerge bool
}

func (p planPage) render() string {
	results, consumers := arrange(p.run.Units)
	head := "### " + wording.Capitalize(p.run.Operation) + " " + codeSpan(shorten(p.run.Environment, 100)) + "\n\n" + PlanHeadline(p.run) + "\n"
	if p.untrusted {
		head += "\n_This plan was produced by untrusted code from another repository and may be inaccurate._\n"
	}
	page := page{
		head:  head + p.losses(results),
		where: p.where(),
		sections: slices.Concat([]section{p.table(results), p.consumers(consumers), p.problems(), p.details(results), p.checks(slices.Concat(results, consumers)),
			unauthored(p.run.Units), teardownApproval(p.run), p.nextSteps(), p.idle(results), p.unchanged(results)}, p.nextPromotion(),
			[]section{summary{run: p.run, graphSize: p.graphSize}.graph(p.mermaid), p.refs()}),
	}
	return page.render(p.limit)
}

// where returns the sentence that says where to find the parts that the page omits.
func (p planPage) where() string {
	if p.fullText != "" {
		return "See the [full report](" + p.fullText + ")."
	}
	return "See the job log."
}

// planRank returns the rank of a Unit's row in a plan. The order is failed, destructive, changed, waiting, unchanged.
func planRank(u report.UnitResult) int {
	switch {
	case u.Outcome == report.Failed || u.Outcome == report.Skipped:
		return rankFailed
	case losesResources(u):
		return rankDestroyed
	case runsWithoutChanges(u):
		return rankUnchanged
	case u.Outcome == report.Planned, u.Outcome == report.Drifted, u.Unplanned():
		return rankAttention
	case u.Outcome == report.Waiting:
		return rankWaiting
	}
	return rankUnchanged
}

// runsWithoutChanges reports whether the Unit runs without changing anything.
func runsWithoutChanges(u report.UnitResult) bool {
	mayChange := u.Approximate() || u.Changes.Unrefreshed
	return keepsResources(u) && !u.Changes.Any() && !mayChange
}

// table returns the table of a plan, with a row for each Unit that is not unchanged.
func (p planPage) table(results []report.UnitResult) section {
	t := section{name: "row", open: "\n| Unit | Changes | Why |\n| --- | --- | --- |\n"}
	for _, u := range results {
		if planRank(u) != rankUnchanged {
			t.parts = append(t.parts, part{planRow(u), planRank(u)})
		}
	}
	return t
}

func planRow(u report.UnitResult) string {
	changes := u.Changes.String()
	switch {
	case u.Outcome == report.Failed, u.Outcome == report.Skipped:
		changes = "**" + string(u.Outcome) + "**"
	case u.Teardown() && u.Forecast.Remade:
		changes = "❗ deleted and recreated"
	case u.Teardown():
		changes = "❗ deleted"
		if u.Changes.Any() {
			changes += ": " + u.Changes.String()
		}
	case u.Unplanned():
		changes = "**not planned**"
	case u.Outcome == report.Waiting:
		changes = "waiting"
	case u.Outcome == report.Planned && u.Approximate() && !u.Changes.Any():
		changes = "may change"
	case losesResources(u):
		changes = "❗ " + changes
	}
	if usesAssumedValues(u) && u.Outcome == report.Planned {
		changes += " (" + string(u.Forecast.Certainty) + ")"
	}
	return "| " + strings.Join([]string{cellCode(shorten(u.Unit, 300)), changes + u.RefreshNote(), why(u)}, " | ") + " |\n"
}

// usesAssumedValues reports whether the Unit was planned with last known values or fallbacks, so that the real changes may differ.
func usesAssumedValues(u report.UnitResult) bool {
	return u.Approximate() || (u.Forecast != nil && u.Forecast.Certainty == report.WithFallbacks)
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
			if u.Outcome != report.Planned && u.PlanText != "" {
				plan := fenced(shortenLines(planDiff(u.PlanText), 6000), "diff")
				title := "Merging approves this teardown, but does not start it"
				if u.NeededApproval != "" {
					title = "This teardown will need approval"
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

// idle lists the Units that run without changes in a collapsed section.
func (p planPage) idle(results []report.UnitResult) section {
	return foldedNames(results, "to run without changes", runsWithoutChanges)
}

// foldedNames returns a collapsed list of the matching Units, titled with their number and the label.
func foldedNames(results []report.UnitResult, label string, matches func(report.UnitResult) bool) section {
	var names []string
	for _, u := range results {
		if matches(u) {
			names = append(names, codeSpan(shorten(u.Unit, 300)))
		}
	}
	if len(names) == 0 {
		return section{}
	}
	s := section{name: "unit " + label, open: "\n<details><summary>" + wording.Count(len(names), "unit") + " " + label + "</summary>\n\n", close: "\n</details>\n"}
	for _, name := range names {
		s.parts = append(s.parts, part{"- " + name + "\n", rankUnchanged})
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

// OutdatedNotice returns the index line and the notice that mark a plan as outdated. Both stay true if the new run never reports.
func OutdatedNotice(environment, commit string, o CommentOptions) (line, notice string) {
	site := newSite(o.ServerURL, o.Repository)
	of := link(codeSpan(report.Abbreviate(commit)), site.commit(commit))
	line = "⏳ **" + codeSpan(shorten(environment, 100)) + "**: " + link("a run", o.FullText) + " started planning " + of
	notice = "> [!IMPORTANT]\n> **Outdated.** " + link("A run",
		o.FullText) + " started planning " + of + " and has not reported yet. The plan below is from an earlier run.\n"
	return line, notice
}
