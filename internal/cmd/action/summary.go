package action

import (
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// summarize appends the result of one of a step's requests to the job summary. A failure is only a warning.
func (s *step) summarize(req Request, done Result, requestCount int) {
	text := s.summaryOf(req, done, markdown.SummaryLimit/requestCount)
	if text != "" {
		text += "\n"
	}
	if err := s.files().Summary(text); err != nil {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: err.Error()})
	}
}

// summaryOf renders a result in about limit bytes.
func (s *step) summaryOf(req Request, done Result, limit int) (text string) {
	options := s.summaryOptions()
	if done.NoTarget != nil && len(done.NoTarget.Targets) > 0 {
		return markdown.RollbackTargets(req.Environment, s.revisionInput(), inspect.ReleaseRows(done.NoTarget.Targets), options)
	}
	if done.Effects != nil {
		return markdown.Effects(string(req.Operation), req.Environment, *done.Effects, report.AllProblems(done.Run))
	}
	if done.Promotion != nil {
		text = done.Promotion.Summary
	}
	if done.Rollback != nil {
		options.Limit = limit / 2
		text = markdown.RollbackPreview(req.Environment, *done.Rollback, options) + "\n"
	}
	if len(done.Endpoints) > 0 {
		text += markdown.Preview(done.Run, done.Endpoints, markdown.CommentOptions{}) + "\n"
	}
	if req.Operation != params.Prepare && req.Operation != params.CheckCandidate && req.Operation != params.Get {
		options.Graph, options.GraphSize = dependencyGraph(done.Run)
		options.Limit = max(1000, limit-len(text)-1)
		options.WithoutMerge = req.Operation != params.Plan
		text += markdown.Summary(done.Run, options)
	}
	if status := done.Run.Status; status != nil {
		options.Limit = max(1000, markdown.SummaryLimit-len(text)-1)
		text += "\n" + markdown.Overview(report.Overview{*status}, time.Now(), options)
	}
	if done.Overview != nil {
		paragraphs := strings.Split(done.Text, "\n\n") // the overview as text, and then the table of environments
		table := "\n" + markdown.CodeBlock(paragraphs[len(paragraphs)-1])
		options.Limit = markdown.SummaryLimit - len(table)
		text += markdown.Overview(done.Overview, time.Now(), options) + table
	} else if done.Text != "" {
		text += markdown.CodeBlock(done.Text)
	}
	return text
}

func (s *step) summaryOptions() markdown.SummaryOptions {
	return markdown.SummaryOptions{ServerURL: s.event.ServerURL, Repository: s.event.Repository}
}

// revisionInput returns the name of the input that holds a rollback's target. The form of the generated workflow has its own name
// for it.
func (s *step) revisionInput() string {
	if op := params.Operation(s.gh.GetInput("operation")); op == params.Route || op == params.Deliver {
		return "revision"
	}
	return "rollback-revision"
}
