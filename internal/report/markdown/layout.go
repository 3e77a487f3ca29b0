package markdown

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// A layout renders a run. Plans, deployments and drift checks have the same parts in the same order, in a comment, a job summary and an
// issue: the outcome, the risks, one table, the details, the next steps and the footer. The files layout_*.go have the larger parts.
type layout struct {
	Options
	run    report.Run
	groups phrase.Grouping
	// drift is set only for the drift issue.
	drift DriftFacts
	// beforeCheck is set for a deployment that shares its page with a drift check. It has only the unchanged Units that the check left out.
	beforeCheck bool
}

// prose and cell escape phrases for a paragraph and for a table cell.
var (
	prose = phrase.Style{Text: withCommands(codeSpan), Code: codeSpan}
	cell  = phrase.Style{Text: withCommands(cellCode), Code: cellCode}
)

func newLayout(run report.Run, o Options, defaultLimit int) layout {
	o.Limit = o.limit(defaultLimit)
	run = report.Shown(run)
	if len(run.Remaining) > 0 { // advice that repeats the page's run is only for these Units
		o.Workflow.Run = dispatch.New(dispatch.Reapply, run.Environment, dispatch.List(dispatch.Unit, run.Remaining))
	}
	return layout{Options: o, run: run, groups: phrase.GroupingOf(run)}
}

// render returns a comment or an issue.
func (l layout) render(headline phrase.Headline, body page) string {
	return l.framed(headline, body).render(l.Limit)
}

// framed adds the headline and the footer to a page.
func (l layout) framed(headline phrase.Headline, body page) page {
	body.head = heading(headline.Mark, headline.Text) + body.head
	body.sections = append(body.sections, section{name: "footer", parts: []part{{l.footer(), rankRefs}}})
	return body
}

// page returns the parts between the headline and the footer.
func (l layout) page() page {
	units := arrange(report.OwnChanges(l.run).Units)
	l, offers := l.withOffersApart()
	risks, remarks := l.problems()
	table := l.table(units)
	if l.hasOnlyOneError(units) {
		table = section{}
	}
	held, promoted := report.SplitHeld(l.run.NextPromotion)
	sections := slices.Concat(
		[]section{risks, l.errors(units, l.namesOnlyTheFailure()), table, l.heldServices(), earlierApplies(units), endpoints(l.Endpoints),
			l.approvals(units), remarks, l.plans(units, openLines), l.checks(units), l.teardowns()},
		l.lists(units),
		l.pending(),
		l.later(l.run.AfterLift, "On hold", "These changes are deployed only after the hold is lifted."),
		l.later(held, "On hold", heldText),
		l.later(promoted, "Next promotion", promotedText),
		[]section{l.graph(), l.stepSection(layout.nextSteps), l.teardownApproval(), offers},
	)
	return page{head: l.untrustedNote() + l.caution(units), where: l.where(), sections: sections}
}

// withOffersApart takes the notices that offer an operation out of a failed deployment or a lift, and renders them for the end of its page.
// There they do not precede the steps that finish the user's work. The lift of a rollback's own hold, for example, would undo it, and that of
// the remaining holds would end a freeze.
func (l layout) withOffersApart() (layout, section) {
	hasFailed := l.groups.Subject == phrase.Deployment && l.run.Result == report.RunFailed
	if !hasFailed && l.run.Operation != report.OpLiftHold {
		return l, section{}
	}
	isOffer := func(p report.Problem) bool {
		return p.Severity == report.Notice && p.Explanation != nil && len(p.Explanation.Remedies) > 0
	}
	_, offers := l.problemsWhere(isOffer)
	l.run.Problems = slices.DeleteFunc(slices.Clone(l.run.Problems), isOffer)
	return l, offers
}

func (l layout) untrustedNote() string {
	if !l.Untrusted {
		return ""
	}
	return "\n_This plan was produced by untrusted code from another repository and may be inaccurate._\n"
}

// namesOnlyTheFailure reports whether the head of the page is about a single failed Unit, and no other.
func (l layout) namesOnlyTheFailure() bool {
	isOtherRisk := func(u report.UnitResult) bool {
		return u.Outcome == report.Drifted || (!u.Is(report.Failed) && phrase.IsDestructive(u))
	}
	return len(report.Named(l.run, report.Failed)) == 1 && !slices.ContainsFunc(l.run.Units, isOtherRisk)
}

// hasOnlyOneError reports whether all rows of the table would repeat one error, which is shown above it with the names of its Units.
func (l layout) hasOnlyOneError(units []report.UnitResult) bool {
	rows := l.rows(units)
	saysMore := func(u report.UnitResult) bool {
		return !u.Is(report.Failed) || u.Err == "" || errorKey(u.Err, u.ToolErrAt) != errorKey(rows[0].Err, rows[0].ToolErrAt)
	}
	return len(rows) <= namedWithError && !slices.ContainsFunc(rows, saysMore)
}

// pending renders the plans of the Units that the pull request does not reach.
func (l layout) pending() []section {
	if l.run.StartsFirstDeployment() {
		return l.later(phrase.Pending(l.run), "First deployment",
			"This pull request does not edit these Units, and is not their review. Its merge deploys those that are not blocked.")
	}
	if l.run.Trial {
		return l.later(phrase.Pending(l.run), "Other Units", "This pull request does not edit these Units, so their plans should have no changes.")
	}
	const unreviewed = "This pull request does not cause these changes, and is not their review. "
	var free, stopped []report.UnitResult
	for _, u := range phrase.Pending(l.run) {
		if u.BehindFailure() {
			stopped = append(stopped, u)
		} else {
			free = append(free, u)
		}
	}
	return slices.Concat(
		l.later(free, "Already pending", unreviewed+"The next deployment makes those that are not blocked."),
		l.later(stopped, "Behind a failed deployment", unreviewed+"Its merge does not make them."),
	)
}

// later renders the changes that a later run deploys, below a title and an explanation.
func (l layout) later(units []report.UnitResult, title, text string) []section {
	if len(units) == 0 {
		return nil
	}
	l.Limit /= 2
	losses, changes := l.laterChanges(units, 0)
	intro := "\n#### " + title + "\n\n" + text + "\n" + losses
	return append([]section{{name: "warning", parts: []part{{intro, rankFailed}}}}, changes...)
}

// laterChanges returns the warning about the losses of such changes, and their other parts. room is that of plans.
func (l layout) laterChanges(units []report.UnitResult, room int) (losses string, changes []section) {
	l.groups = phrase.Grouping{Subject: phrase.Plan}
	units = arrange(units)
	return l.caution(units), append([]section{l.errors(units, false), l.table(units), l.plans(units, room), l.checks(units)}, l.lists(units)...)
}

// earlierApplies says what the run did with Units before they failed or waited.
func earlierApplies(units []report.UnitResult) section {
	s := section{name: "earlier change", open: "\n"}
	for _, u := range units {
		if earlier, found := u.EarlierApply(); found && earlier.Changes.Any() {
			text := fmt.Sprintf("- Earlier in this run, %s %s.\n", codeSpan(u.Unit), prose.Result(earlier, phrase.Applied))
			s.parts = append(s.parts, part{text, rankAttention})
		}
	}
	return s
}

// approvals names the users who approved blocked Units.
func (l layout) approvals(units []report.UnitResult) section {
	s := section{name: "approval", open: "\n"}
	for _, u := range units {
		if u.GivenApproval != "" {
			text := fmt.Sprintf("- %s was approved by %s with %s.\n", codeSpan(u.Unit), l.withActors(prose).Code(u.Approver), codeSpan(u.GivenApproval))
			s.parts = append(s.parts, part{text, rankAttention})
		}
	}
	return s
}

// largestGraph limits the Units of a dependency graph. A larger one is slow and unreadable.
const largestGraph = 150

func (l layout) graph() section {
	g := section{name: "graph"}
	if nodes := cmp.Or(l.GraphSize, len(l.run.Units)); l.Graph != "" && nodes <= largestGraph {
		g.parts = []part{{"\n" + folded("The order of "+wording.Count(nodes, "Unit"), fenced(l.Graph, "mermaid")), rankGraph}}
	}
	return g
}

// footer names gitopsctr, and the commits and tools of the run. The commits of a promotion are folded above it.
func (l layout) footer() string {
	run, site := l.run, l.site()
	texts := []string{"gitopsctr"}
	add := func(label, revision string) {
		if revision != "" {
			texts = append(texts, label+" "+site.commitLink(revision))
		}
	}
	add("commit", cmp.Or(l.Head, run.SourceRevision))
	if l.Head != "" && l.Head != run.SourceRevision {
		add("test merge", run.SourceRevision)
	}
	if l.Base != run.DesiredRevision { // they are equal for a candidate
		add(strings.TrimSpace("base "+codeSpan(shorten(l.BaseRef, 300))), l.Base)
	}
	if l.FullText != "" {
		texts = append(texts, link("log", l.FullText))
	}
	for _, branch := range []struct{ label, revision string }{{"desired", run.DesiredRevision}, {"observed", run.ObservedRevision}} {
		if address := site.commit(branch.revision); address != "" {
			texts = append(texts, link(branch.label, address))
		} else {
			add(codeSpan(branch.label), branch.revision)
		}
	}
	if tools := toolsOf(run); tools != "" {
		texts = append(texts, inline(shorten(tools, 300)))
	}
	if run.Duration > 0 {
		texts = append(texts, report.Duration(run.Duration))
	}
	return lineage(run.Lineage) + "\n<sub>" + strings.Join(texts, " · ") + "</sub>\n"
}

// lineage returns a folded part with the commits from which an environment was promoted, or "".
func lineage(l *report.Lineage) string {
	if l == nil {
		return ""
	}
	return "\n" + folded("The last promotion, from "+codeHTML(l.Source), inline(l.String())+"\n")
}

// toolsOf lists the tools that the drivers reported.
func toolsOf(run report.Run) string {
	var all []string
	for _, u := range run.Units {
		if u.Tool != "" && !slices.Contains(all, u.Tool) {
			all = append(all, u.Tool)
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}
