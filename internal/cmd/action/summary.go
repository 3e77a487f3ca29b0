package action

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A step has one page in the job summary, which it writes at its end. The page has the final result of its requests, and then the topics
// that concern the next job.

// A stepResult is the result of all requests of a step. The first request names the operation.
type stepResult struct {
	request Request
	Result
	// check is the drift check that followed a deployment, or nil.
	check *report.Run
}

// summarize adds the result of a request to that of the step.
func (b *batch) summarize(req Request, done Result) {
	switch {
	case b.result == nil:
		b.result = &stepResult{request: req, Result: done}
	case req.Operation == params.Verify:
		b.result.check = &done.Run
	default:
		b.result.Run = b.result.Run.ContinuedBy(done.Run)
	}
}

// page returns the topics in order.
func (b *batch) page() []markdown.Topic {
	if b.result == nil {
		return b.topics
	}
	return append(b.topicsOf(*b.result, b.optionsFor(b.result.request.Environment)), b.topics...)
}

// writeSummary writes the step's page, and its first line as an output. A failure is only a warning.
func (b *batch) writeSummary() {
	topics := b.page()
	if len(topics) == 0 {
		return
	}
	files := stepfile.Step{Getenv: b.gh.Getenv}
	b.warnOf(files.Summary(markdown.JobSummary(b.summaryOptions(), topics...)+"\n"), "the job has no summary")
	b.warnOf(b.setOutputs([]stepfile.Output{{Name: "headline", Value: markdown.JobHeadline(topics...)}}), "the output headline is not set")
}

// topicsOf renders a result within the size limit of a summary.
func (s *step) topicsOf(r stepResult, options markdown.Options) []markdown.Topic {
	environment := r.request.Environment
	switch {
	case r.NoTarget != nil && len(r.NoTarget.Targets) > 0:
		return []markdown.Topic{markdown.RollbackTargets(environment, s.revisionInput(), releasenotes.ReleaseRows(r.NoTarget.Targets), options)}
	case r.Rollback != nil && s.gh.GetInput("plan") != "true":
		return []markdown.Topic{markdown.RollbackPreview(environment, *r.Rollback, r.Effects, report.AllProblems(r.Run), options)}
	case r.Effects != nil:
		return []markdown.Topic{markdown.Effects(s.operation(), environment, *r.Effects, report.AllProblems(r.Run), options)}
	}
	options.Limit = markdown.SummaryLimit / 2
	details := r.details(options)
	onlyReads := slices.Contains([]params.Operation{params.Prepare, params.CheckCandidate, params.Get}, r.request.Operation)
	if onlyReads && r.Run.Result != report.RunFailed {
		return details
	}
	if len(details) == 0 {
		options.Limit = markdown.SummaryLimit - len("\n")
	}
	options.Graph, options.GraphSize = dependencyGraph(r.Run)
	options.WithoutMerge = r.request.Operation != params.Plan
	options.Endpoints = r.Endpoints
	r.Run = r.asRequested()
	if r.check != nil {
		return slices.Insert(details, 0, markdown.CheckedResult(r.Run, *r.check, len(r.Repaired) > 0, options))
	}
	return slices.Insert(details, 0, markdown.Result(r.Run, options))
}

// asRequested returns the run for its page. The engine reports a cancellation as a deletion.
func (r stepResult) asRequested() report.Run {
	run := r.Run
	if call, deletes := r.request.Call.(*deleteCall); deletes && call.Request.Cancel {
		run.Operation = report.OpCancelDelete
	}
	return run
}

// details returns the topics that an operation has besides its run.
func (r stepResult) details(options markdown.Options) []markdown.Topic {
	switch {
	case r.Rollback != nil:
		return []markdown.Topic{markdown.RollbackPreview(r.request.Environment, *r.Rollback, nil, nil, options)}
	case r.Promotion != nil && r.Promotion.Summary != "":
		return []markdown.Topic{markdown.Promotion(r.Promotion.Summary)}
	case r.Run.Status != nil:
		status := *r.Run.Status
		status.Holds = nil // the run has a notice for each
		return []markdown.Topic{markdown.Overview(report.Overview{status}, time.Now(), options)}
	case r.Overview != nil:
		paragraphs := strings.Split(r.Text, "\n\n") // the overview as text, and then the table of environments
		return []markdown.Topic{markdown.Overview(r.Overview, time.Now(), options).WithFolded("The branches", paragraphs[len(paragraphs)-1])}
	case r.Text != "":
		return []markdown.Topic{markdown.Listing("Resources", r.Text)}
	}
	return nil
}

// failureTopic describes an error outside the step's requests.
func (b *batch) failureTopic(err error) markdown.Topic {
	environment := b.gh.GetInput("environment")
	return markdown.Failure(report.Operation(b.operation()), environment, b.describe(err), b.optionsFor(environment))
}

// operation returns the name by which the user knows the step's operation.
func (s *step) operation() string {
	if s.inWorkflow() {
		return string(cmp.Or(s.event.Form.Operation(), dispatch.Converge))
	}
	return cmp.Or(s.gh.GetInput("operation"), "the step")
}

func (s *step) summaryOptions() markdown.Options {
	return markdown.Options{ServerURL: s.event.ServerURL, Repository: s.event.Repository, Checkout: s.event.SHA}
}

// revisionInput returns the name of the input that holds a rollback's target. The form of the generated workflow has its own name
// for it.
func (s *step) revisionInput() string {
	if s.inWorkflow() {
		return "revision"
	}
	return "rollback-revision"
}

// optionsFor returns the options of a topic whose remedies are for an environment.
func (s *step) optionsFor(environment string) markdown.Options {
	options := s.summaryOptions()
	options.Workflow = s.workflowOf(environment)
	return options
}

// describeRevisionInput names the revisionInput in a message.
func (s *step) describeRevisionInput() string {
	if s.usesForm() {
		return fmt.Sprintf("the field %q", s.revisionInput())
	}
	return "the input " + s.revisionInput()
}
