package markdown

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// SummaryLimit is the maximum size of a job summary in bytes, with a margin below the runner's limit of 1 MiB.
const SummaryLimit = 1_000_000

// SummaryOptions configure a job summary.
type SummaryOptions struct {
	// ServerURL and Repository ("owner/name") make links; without them there are none.
	ServerURL, Repository string
	// Graph is the Mermaid text of the Units' dependency graph, "" for none.
	Graph string
	// GraphSize is how many Units the graph shows, 0 for all of the run.
	GraphSize int
	// Limit is the maximum size in bytes; 0 means SummaryLimit.
	Limit int
	// WithoutMerge marks a plan that no merge deploys, such as that of a promotion or a rollback.
	WithoutMerge bool
}

// A dependency graph of more than foldedGraph Units is collapsed, and one of more than noGraph is omitted: it is slow and unreadable.
const (
	foldedGraph = 30
	noGraph     = 150
	foldedUnits = 5 // more unchanged Units than this are folded
)

// Summary renders a run as a job summary within the size limit. Failures and destructive changes are omitted last.
func Summary(run report.Run, o SummaryOptions) string {
	limit := cmp.Or(o.Limit, SummaryLimit)
	if run.Operation == "plan" {
		return planPage{run: run, limit: limit, site: newSite(o.ServerURL, o.Repository), mermaid: o.Graph, graphSize: o.GraphSize,
			withoutMerge: o.WithoutMerge}.render()
	}
	s := summary{run: run, site: newSite(o.ServerURL, o.Repository), limit: limit, graphSize: o.GraphSize}
	p := page{head: s.headline(), sections: []section{
		s.table(), s.releases(), s.problems(), s.failures(), s.lastFailures(), s.waiting(), s.plans(), teardownApproval(run),
		unauthored(s.run.Units), s.unchanged(), s.graph(o.Graph), s.refs(), s.lineage(),
	}}
	if s.failedRowsSize() > limit/2 {
		p.head += s.failedNames(limit / 2)
	}
	return p.render(limit)
}

// summary renders the job summary of any operation other than plan.
type summary struct {
	run   report.Run
	site  site
	limit int
	// graphSize is how many Units the graph shows, 0 for all.
	graphSize int
}

func (s summary) headline() string {
	head := "## " + inline(wording.Capitalize(s.run.Operation)+" "+s.run.Environment) + "\n\n"
	if s.run.Operation == "validate" {
		if s.run.Result == report.RunFailed {
			return head + "**The documents are invalid**\n"
		}
		return head + "**The documents are valid**\n"
	}
	if sentence, ok := report.NoOp(s.run); ok {
		return head + inline(sentence) + "\n"
	}
	tally := report.Tally(s.run)
	if s.run.Result == report.RunHeld {
		tally = inline(s.run.HeldText()) + ", " + tally
	}
	return head + "**" + inline(s.run.Environment) + ": " + tally + "**\n"
}

// isUnchanged reports whether the Unit is unchanged and has no pending work.
func isUnchanged(u report.UnitResult) bool {
	return u.Shown() == report.Unchanged || u.Shown() == report.Restamped
}

const tableHead = "| Unit | State | Action | Changes | Duration | Receipt |\n| --- | --- | --- | --- | --- | --- |\n"

// table lists the Units, those that need attention first. If many Units are unchanged, those go into a separate, collapsed table.
func (s summary) table() section {
	t := section{name: "row", open: "\n" + tableHead}
	results := slices.Clone(s.run.Units)
	slices.SortStableFunc(results, func(a, b report.UnitResult) int { return cmp.Compare(rowRank(a), rowRank(b)) })
	for _, u := range results {
		if !isUnchanged(u) || !s.foldsUnchanged() {
			t.parts = append(t.parts, part{s.row(u), rowRank(u)})
		}
	}
	return t
}

func (s summary) foldsUnchanged() bool { return s.countUnchanged() > foldedUnits }

// countUnchanged counts the unchanged Units.
func (s summary) countUnchanged() int {
	n := 0
	for _, u := range s.run.Units {
		if isUnchanged(u) {
			n++
		}
	}
	return n
}

// rowRank returns the rank of a Unit's row in the table of a run that is not a plan.
func rowRank(u report.UnitResult) int {
	switch {
	case u.Outcome == report.Failed:
		return rankFailed
	case u.Outcome == report.Destroyed || u.Losses()+u.Changes.Forget > 0:
		return rankDestroyed
	case isUnchanged(u):
		return rankUnchanged
	}
	return rankAttention
}

func (s summary) row(u report.UnitResult) string {
	const none = "–"
	state := string(u.Shown())
	ran, changes, duration, receipt := none, none, none, none
	if u.Outcome == report.Failed || u.Outcome == report.Drifted || u.Shown() == report.Stuck {
		state = "**" + state + "**"
	}
	if u.Action != "" {
		ran = strings.ToLower(string(u.Action))
		duration = report.Duration(u.Duration)
		if u.Outcome != report.Failed || u.Changes.Any() { // the changes of a failed run are unknown
			changes = markedChanges(u)
			if u.Outcome == report.Destroyed && !u.Changes.Any() {
				changes = "❗ torn down"
			}
		}
	}
	if address := s.site.blob(u.ReceiptRevision, u.Receipt); address != "" {
		receipt = link("receipt", address)
	} else if u.Receipt != "" {
		receipt = inline(u.Receipt)
	}
	return "| " + strings.Join([]string{inline(u.Unit), state, inline(ran), changes, duration, receipt}, " | ") + " |\n"
}

// markedChanges returns a Unit's changes, marked if they are destructive.
func markedChanges(u report.UnitResult) string {
	if u.Losses()+u.Changes.Forget > 0 {
		return "❗ " + u.Changes.String()
	}
	return u.Changes.String()
}

// failedRowsSize returns the size in bytes of the failed Units' table rows.
func (s summary) failedRowsSize() int {
	n := 0
	for _, u := range s.run.Units {
		if u.Outcome == report.Failed {
			n += len(s.row(u))
		}
	}
	return n
}

// failedNames lists only the names of the failed Units, in about limit bytes. It is used when their rows may not fit.
func (s summary) failedNames(limit int) string {
	names := report.Named(s.run, report.Failed)
	var b strings.Builder
	for i, name := range names {
		name = inline(name) + "\n"
		if b.Len()+len(name) > limit {
			fmt.Fprintf(&b, "and %d more\n", len(names)-i)
			break
		}
		b.WriteString(name)
	}
	return "\nFailed:\n" + b.String()
}

func (s summary) problems() section {
	p := section{name: "problem", open: "\n### Problems\n\n"}
	for _, problem := range report.AllProblems(s.run) {
		text := inline(shorten(problem.String(), 2000))
		p.parts = append(p.parts, part{"- **" + inline(string(problem.Severity)) + "** " + text + "\n", rankProblem})
	}
	return p
}

func (s summary) unchanged() section {
	if !s.foldsUnchanged() {
		return section{}
	}
	u := section{
		name:  "unchanged row",
		open:  fmt.Sprintf("\n<details><summary>%d unchanged</summary>\n\n%s", s.countUnchanged(), tableHead),
		close: "\n</details>\n",
	}
	for _, r := range s.run.Units {
		if isUnchanged(r) {
			u.parts = append(u.parts, part{s.row(r), rankUnchanged})
		}
	}
	return u
}

func (s summary) graph(mermaid string) section {
	g := section{name: "graph"}
	nodes := cmp.Or(s.graphSize, len(s.run.Units))
	if mermaid == "" || nodes == 0 {
		return g
	}
	text := fmt.Sprintf("\n_The graph of %d units is too large to draw._\n", nodes)
	switch diagram := fenced(mermaid, "mermaid"); {
	case nodes <= foldedGraph:
		text = "\n### Order\n\n" + diagram
	case nodes <= noGraph:
		text = "\n" + folded(fmt.Sprintf("Order of %d units", nodes), diagram)
	}
	g.parts = []part{{text, rankGraph}}
	return g
}

// refs lists the commits that the run read and published.
func (s summary) refs() section {
	r := section{name: "ref"}
	add := func(plane, ref, before, after string) {
		if ref == "" || after == "" {
			return
		}
		text := "\n" + plane + ": " + inline(ref) + " at " + s.revision(after)
		if before != "" && before != after {
			text += ", was " + s.revision(before)
		}
		r.parts = append(r.parts, part{text + "\n", rankRefs})
	}
	if s.run.SourceRevision != "" {
		r.parts = append(r.parts, part{"\nCommit: " + s.revision(s.run.SourceRevision) + "\n", rankRefs})
	}
	if used := toolsOf(s.run); used != "" {
		r.parts = append(r.parts, part{"\nTool: " + inline(used) + "\n", rankRefs})
	}
	add("Desired", s.run.DesiredRef, s.run.DesiredBefore, s.run.DesiredRevision)
	add("Observed", s.run.ObservedRef, s.run.ObservedBefore, s.run.ObservedRevision)
	return r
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

func (s summary) revision(rev string) string {
	if strings.HasPrefix(rev, "dry:") {
		return inline(report.Abbreviate(rev))
	}
	return link(inline(report.Abbreviate(rev)), s.site.commit(rev))
}

// lineage names the source of a promoted environment.
func (s summary) lineage() section {
	l := s.run.Lineage
	if l == nil {
		return section{}
	}
	return section{name: "lineage", parts: []part{{"\n" + inline(l.String()) + "\n", rankRefs}}}
}
