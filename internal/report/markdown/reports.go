package markdown

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

const (
	// CommentLimit is the maximum size of a comment. Forges count UTF-16 code units, of which there are never more than UTF-8 bytes.
	CommentLimit = 65_536
	// SummaryLimit is the maximum size of a job summary in bytes, with a margin below the runner's limit of 1 MiB.
	SummaryLimit = 1_000_000
)

// Options configure a comment, an issue or a job summary.
type Options struct {
	// ServerURL and Repository ("owner/name") make links; without them there are none.
	ServerURL, Repository string
	// FullText is the URL of the workflow run that has the full report, or "".
	FullText string
	// Checkout is the job's commit. Rows link to its documents if the run has no commit of its own.
	Checkout string
	// Head is the head commit of the pull request, or "". The plan may be of its merge commit.
	Head string
	// BaseRef and Base are the pull request's base branch and commit, if known.
	BaseRef, Base string
	// Workflow is the manual workflow that next steps link to.
	Workflow Workflow
	// Untrusted marks a plan that untrusted code produced.
	Untrusted bool
	// WithoutMerge marks a plan that no merge deploys, such as that of a promotion or a rollback.
	WithoutMerge bool
	// ReleaseFollows omits the step that approves a plan, because another topic offers its release with the same codes.
	ReleaseFollows bool
	// Graph is the Mermaid text of the Units' dependency graph, "" for none. GraphSize is how many Units it shows, 0 for all of the run.
	Graph     string
	GraphSize int
	// Endpoints are the URLs of a preview.
	Endpoints []report.Endpoint
	// Limit is the maximum size in bytes; 0 means CommentLimit or SummaryLimit.
	Limit int
	// advised is set by recordingRuns.
	advised map[string]dispatch.Run
}

// A Workflow is a workflow that users start manually. It is zero if the repository has none.
type Workflow struct {
	Name, URL string
	// Generated reports that it is the generated workflow and deploys the environment. Form is then its form.
	Generated bool
	Form      dispatch.Definition
	// DiscardsState reports that it does not upload an unsaved state, because the repository is public.
	DiscardsState bool
	// Run is the manual run that the page belongs to. It is zero for other events.
	Run dispatch.Run
	// Member is set on the page about one environment of the stage that the run selects.
	Member Member
	// Dispatch is zero unless the GitHub CLI can start the workflow.
	Dispatch Dispatch
}

// Comment renders a run for a pull request. External text is escaped and cannot mention users. The result fits the limit, lists the
// omitted parts and always counts the destroyed resources.
func Comment(run report.Run, o Options) string {
	l := newLayout(run, o, CommentLimit)
	return l.render(l.whole())
}

// Outcome renders a deployment for a pull request that was merged at a time, which is zero if it is unknown.
func Outcome(run report.Run, merged time.Time, o Options) string {
	l := newLayout(withoutToolOutput(run), o, CommentLimit)
	l.groups.Merge = &merged
	return l.render(prose.Headline(run), l.page())
}

// withoutToolOutput removes the output of the tools that changed something. The runner masks a job's secrets only in its log and its
// summary, not in comments and issues.
func withoutToolOutput(run report.Run) report.Run {
	run.Units = slices.Clone(run.Units)
	for i, u := range run.Units {
		toolFailed := u.Outcome == report.Failed
		if phrase.IsDeployed(u) || u.Overtaken() || toolFailed {
			run.Units[i].PlanText = ""
		}
	}
	return run
}

// Headline returns the outcome of a run in one line, for the marker of its comment and for the index of comments.
func Headline(run report.Run) string { return prose.Headline(run).String() }

// Listed returns the line for the index of comments, or "" if that is the Headline. For a plan that only promotes, it is the first line of
// the page, which omits the empty plan.
func Listed(run report.Run) string {
	if !phrase.OnlyPromotes(run) {
		return ""
	}
	return prose.NextPromotion(run).String()
}

// Name returns the name of an environment, for the index of comments.
func Name(environment string) string { return codeSpan(shorten(environment, 100)) }

// Settled reports whether a headline, also that of an earlier release, leaves nothing to deploy.
func Settled(headline string) bool { return strings.HasPrefix(headline, string(phrase.Settled)) }

// OutdatedNotice returns the index line and the notice that mark a plan as outdated. Both stay true if the new run never reports.
func OutdatedNotice(environment, commit string, o Options) (line, notice string) {
	of := o.site().commitLink(commit)
	line = string(phrase.Waiting) + " Plan for " + codeSpan(shorten(environment, 100)) + " is outdated: " + link("a run", o.FullText) +
		" started planning " + of
	notice = "> [!IMPORTANT]\n> **Outdated.** " + link("A run", o.FullText) + " started planning " + of +
		" and has not reported yet. The plan below is from an earlier run.\n"
	return line, notice
}

// MergedNotice returns the text above the plan of a merged pull request, until the environment's own job reports. It stays true if that
// never happens.
func MergedNotice(environment string, o Options) string {
	return heading(phrase.Waiting, "Merged; no deployment to "+codeSpan(shorten(environment, 100))+" has reported here yet") +
		"\nIt may be waiting for an earlier stage or an approval: see " + link("the run", o.FullText) + ".\n"
}

// CancelledNotice is like MergedNotice for a deployment that has begun.
func CancelledNotice(environment string, o Options) string {
	return heading(phrase.Waiting, "Merged; the deployment to "+codeSpan(shorten(environment, 100))+" was cancelled") +
		"\nThe change may be partly deployed. The next deployment continues it, or " + link("run the job again", o.FullText) + ".\n"
}

func (o Options) site() site { return newSite(o.ServerURL, o.Repository) }

// where returns the sentence that says where to find the parts that a page omits.
func (o Options) where() string {
	if o.FullText != "" {
		return "See the [full report](" + o.FullText + ")."
	}
	return "See the job log."
}

func (o Options) limit(otherwise int) int { return cmp.Or(o.Limit, otherwise) }
