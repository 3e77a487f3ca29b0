package action

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// A summaryPage is the part of the job summary that reports one of a step's requests.
type summaryPage struct {
	text    string
	urgency int
	// idle is set for a deployment that had nothing to do or to say.
	idle bool
}

// urgencyOf ranks a run by the attention that it needs. Among runs that need none, one that changed something comes first.
func urgencyOf(run report.Run) int {
	if rank := slices.Index(severity, run.Result); rank >= slices.Index(severity, report.RunProposed) {
		return rank
	}
	if changedAnything(run) {
		return 1
	}
	return 0
}

// isIdle reports whether a run is a converge that changed nothing, and has no problem or advice to show.
func isIdle(run report.Run) bool {
	quiet := !hasOutcome(run) && len(report.AllProblems(run)) == 0
	return run.Operation == string(params.Converge) && quiet && !slices.ContainsFunc(run.Units, phrase.IsRemoved)
}

// summarize keeps the result of one of a step's requests for writeSummary.
func (s *step) summarize(req Request, done Result, requestCount int) {
	if text := s.summaryOf(req, done, markdown.SummaryLimit/requestCount); text != "" {
		s.pages = append(s.pages, summaryPage{text + "\n", urgencyOf(done.Run), isIdle(done.Run) && len(done.Endpoints) == 0})
	}
}

// writeSummary appends the kept results to the job summary: the most urgent first, and otherwise the newest. It omits an idle deployment
// that another result follows, such as the drift check of a scheduled run. A failure is only a warning.
func (s *step) writeSummary() {
	if len(s.pages) > 1 && s.pages[0].idle {
		s.pages = s.pages[1:]
	}
	slices.Reverse(s.pages)
	slices.SortStableFunc(s.pages, func(a, b summaryPage) int { return cmp.Compare(b.urgency, a.urgency) })
	var text strings.Builder
	for _, page := range s.pages {
		text.WriteString(page.text)
	}
	s.pages = nil
	if err := s.files().Summary(text.String()); err != nil {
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
	if done.Rollback != nil {
		options.Limit = limit / 2
		text = markdown.RollbackPreview(req.Environment, *done.Rollback, options) + "\n"
	}
	promotion := ""
	if done.Promotion != nil {
		promotion = "\n" + done.Promotion.Summary
	}
	onlyOverview := done.Overview != nil && len(done.Run.Problems) == 0
	if !onlyOverview && !slices.Contains([]params.Operation{params.Prepare, params.CheckCandidate, params.Get}, req.Operation) {
		options.Graph, options.GraphSize = dependencyGraph(done.Run)
		options.Limit = max(1000, limit-len(text)-len(promotion)-1)
		options.WithoutMerge = req.Operation != params.Plan
		options.Workflow = s.notifier(req).Workflow
		options.Endpoints = done.Endpoints
		if len(done.Repaired) > 0 {
			options.Repaired = len(report.Named(done.Run, report.Applied))
		}
		text += markdown.Summary(done.Run, options) + promotion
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

func (s *step) summaryOptions() markdown.Options {
	return markdown.Options{ServerURL: s.event.ServerURL, Repository: s.event.Repository, Checkout: s.event.SHA}
}

// revisionInput returns the name of the input that holds a rollback's target. The form of the generated workflow has its own name
// for it.
func (s *step) revisionInput() string {
	if op := params.Operation(s.gh.GetInput("operation")); op == params.Route || op == params.Deliver {
		return "revision"
	}
	return "rollback-revision"
}
