package markdown

import (
	"regexp"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// linkable matches the URLs that cannot end an autolink or a table cell.
var linkable = regexp.MustCompile(`^https?://[\w.:/%~+-]+$`)

// Preview renders the state and the URLs of a pull request's preview, within the limit.
func Preview(run report.Run, o Options) string {
	l := newLayout(run, o, CommentLimit)
	l.run.SourceRevision = o.Head // the deployed commit is often made by the job
	return l.render(previewHeadline(run), page{where: o.where(), sections: []section{endpoints(o.Endpoints)}})
}

// PreviewHeadline returns the first line of a Preview.
func PreviewHeadline(run report.Run) string { return previewHeadline(run).String() }

func previewHeadline(run report.Run) phrase.Headline {
	run.Operation = report.OpPreview
	return prose.Headline(run)
}

// endpoints lists the URLs of a preview.
func endpoints(all []report.Endpoint) section {
	rows := newTable("Unit", "Output", "URL")
	for _, e := range all {
		address := cellCode(e.URL)
		if linkable.MatchString(e.URL) {
			address = "<" + e.URL + ">"
		}
		rows.addRow(rankAttention, cellCode(e.Unit), cellCode(e.Name), address)
	}
	return rows
}
