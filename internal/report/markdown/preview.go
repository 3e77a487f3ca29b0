package markdown

import (
	"cmp"
	"regexp"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// linkable matches the URLs that cannot end an autolink or a table cell.
var linkable = regexp.MustCompile(`^https?://[\w.:/%~+-]+$`)

// Preview renders the state and the URLs of a pull request's preview, within the limit.
func Preview(run report.Run, endpoints []report.Endpoint, o CommentOptions) string {
	p := planPage{run: run, fullText: o.FullText, site: newSite(o.ServerURL, o.Repository)}
	p.run.SourceRevision = o.Head // the deployed commit is often made by the job
	rows := section{name: "URL", open: "\n| Unit | Output | URL |\n| --- | --- | --- |\n"}
	for _, e := range endpoints {
		address := cellCode(e.URL)
		if linkable.MatchString(e.URL) {
			address = "<" + e.URL + ">"
		}
		rows.parts = append(rows.parts, part{"| " + cellCode(e.Unit) + " | " + cellCode(e.Name) + " | " + address + " |\n", rankAttention})
	}
	head := "### Preview\n\n" + OutcomeHeadline(run) + "\n"
	return page{head: head, where: p.where(), sections: []section{rows, p.refs()}}.render(cmp.Or(o.Limit, CommentLimit))
}
