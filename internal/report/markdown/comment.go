package markdown

import (
	"cmp"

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
	c := report.CountPlan(report.OwnChanges(run))
	mark := ""
	if c.Failed > 0 || len(report.Named(run, report.Failed)) > 0 {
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

// OutdatedNotice returns the index line and the notice that mark a plan as outdated. Both stay true if the new run never reports.
func OutdatedNotice(environment, commit string, o CommentOptions) (line, notice string) {
	site := newSite(o.ServerURL, o.Repository)
	of := link(codeSpan(report.Abbreviate(commit)), site.commit(commit))
	line = "⏳ **" + codeSpan(shorten(environment, 100)) + "**: " + link("a run", o.FullText) + " started planning " + of
	notice = "> [!IMPORTANT]\n> **Outdated.** " + link("A run",
		o.FullText) + " started planning " + of + " and has not reported yet. The plan below is from an earlier run.\n"
	return line, notice
}
