// Package action is the GitHub Action entry point. It turns inputs and the event into Requests, and writes the log, annotations,
// outputs and job summary.
//
// A step is one run of the Action. Parse turns its inputs into a Job, which is a list of Requests: a scheduled run, for example, has a
// converge and then a verify. Each Request holds a Call, which runs one operation on the engine. The operations route and deliver
// serve the generated workflow and choose their own Requests; see workflow_job.go.
//
// The runner executes workflow commands, such as ::error::, that it finds in a step's output. Only this package writes such commands,
// and it escapes all other text.
package action

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// Exit codes (docs/spec/promotion-git-action.md, section 1).
const (
	exitOK = iota
	exitFailed
	exitUsage
)

// heartbeat is the interval between progress lines of a running driver.
const heartbeat = 30 * time.Second

// Operations runs Requests and sends progress to the sink. Failed Units give report.RunFailed without an error. An error means
// that the whole operation failed; it must be redacted, and not repeated in the Run's Problems.
type Operations interface {
	Run(ctx context.Context, req Request, sink report.Sink) (Result, error)
}

// A Process holds the Action's external dependencies.
type Process struct {
	// Getenv looks up the step's environment: inputs, the GITHUB_* facts and the paths of the command files.
	Getenv func(string) string
	// Environ lists all variables as "NAME=value", to detect misspelled inputs.
	Environ []string
	// Dir is the absolute directory that a relative working-directory starts from, usually the workspace.
	Dir string
	// Stdout is the stream that the runner reads. Nothing else may write to it, or to stderr, meanwhile.
	Stdout io.Writer
	// Forge opens a repository of the forge at an API address; nil when there is none.
	Forge func(api, repository, token string) (*forge.Repository, error)
	// Pause waits between forge requests; nil uses the real clock.
	Pause func(context.Context, time.Duration) error
	// Warnings are problems of the runner, which the step reports first.
	Warnings []report.Problem
}

// Run executes a step and returns its exit code: 1 for a failure or an outcome in fail-on, and 2 for a wrong input.
func Run(ctx context.Context, p Process, ops Operations) int {
	gh := githubactions.New(githubactions.WithGetenv(p.Getenv), githubactions.WithWriter(errorlessWriter{p.Stdout}))
	s := &step{gh: gh, log: newJobLog(gh, errorlessWriter{p.Stdout}), process: p}
	if s.process.Pause == nil {
		s.process.Pause = pause.For
	}
	s.log.mask(gh.GetInput("github-token"))
	s.all.Environment = gh.GetInput("environment")
	s.raise(report.Serial(newSink(s.log)), p.Warnings...)
	code := s.run(ctx, ops)
	s.writeSummary()
	for _, a := range export.Annotations(s.all) {
		s.log.annotate(a)
	}
	return code
}

// A step is one run of the Action.
type step struct {
	process Process
	event   Event
	// own is the part of the event's form that the step carries out: for one member of a stage, and at the commit that its preview showed.
	own   form.Run
	gh    *githubactions.Action
	log   *jobLog
	forge *forge.Repository // see openForge
	// all collects the problems and Units of all operations. They become annotations at the end, because the runner limits their number
	// per step.
	all report.Run
	// tally sums up the operations for the step's outputs.
	tally tally
	// leading, result and topics make up the job summary, in this order. result is nil before the first operation.
	leading []markdown.Topic
	result  *stepResult
	topics  []markdown.Topic
	// previous is the result of the last operation.
	previous Result
	// repair is the result of the step's drift repair, if it made one.
	repair Result
	// holdsOn is that of markdown.Member. The workflowJob of a run for a stage sets it.
	holdsOn func(units []string) []string
	// previewsMember is set for the step that previews one member of a stage for the job route. It writes no outputs.
	previewsMember bool
}

func (s *step) run(ctx context.Context, ops Operations) int {
	event, err := readEvent(s.gh)
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	if err := misspelt(s.process.Environ); err != nil {
		return s.end(report.RunFailed, err)
	}
	s.event = event
	if s.usesForm() {
		s.event.Form = s.formDefinition().Generated(event.Form)
	}
	s.own = s.event.Form
	s.event.lookupErr = s.lookUpPullRequest(ctx)
	if s.inWorkflow() {
		return newWorkflowJob(s, ops).run(ctx)
	}
	job, err := Parse(s.gh.GetInput, s.event, s.process.Dir)
	return s.runJob(ctx, ops, job, err)
}

// runJob runs the Requests of a Job and returns the exit code. If err, the error from parsing the Job, is not nil, it reports
// that instead.
func (s *step) runJob(ctx context.Context, ops Operations, job Job, err error) int {
	for _, w := range job.Warnings {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: w})
	}
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	if job.Idle != "" {
		s.raise(report.Serial(newSink(s.log)), report.Problem{Severity: report.Notice, Message: "nothing to do: " + job.Idle})
		return s.end(report.RunUnchanged, nil)
	}
	code := exitOK
	for _, req := range job.Requests {
		// A failed deployment must not hide the drift of other Units.
		runsAfterFailure := req.Operation == params.Verify && code != exitUsage && ctx.Err() == nil
		if s.tally.result == report.RunFailed && !runsAfterFailure {
			break
		}
		s.all.Environment = req.Environment
		result := s.runRequest(ctx, req, ops)
		code = max(code, result)
		if req.Operation != params.Converge && s.tally.result == report.RunProposed { // a proposed change is deployed only after its merge
			break
		}
		if req.Operation == params.Promote && s.previous.Deployment == nil { // it was declined, so a converge would run only the work of others
			break
		}
	}
	return code
}

// end writes the outputs of a step that ends without an engine result, and returns the exit code. If err is not nil, the result
// is failed.
func (s *step) end(result report.Result, err error, outputs ...stepfile.Output) int {
	if err != nil {
		s.topics = append(s.topics, s.failureTopic(err))
	}
	bus := report.Serial(newSink(s.log))
	code := exitOK
	if err != nil {
		result = report.RunFailed
		outputs = nil
		code = s.fail(bus, err)
	}
	if err := s.setOutputs(append(outputsOf(Result{}, tally{result: result}), outputs...)...); err != nil {
		code = max(code, s.fail(bus, err))
	}
	return code
}

// fail reports an error and returns its exit code.
func (s *step) fail(bus *report.Bus, err error) int {
	s.raise(bus, s.problemsOf(err)...)
	if errors.As(err, new(*InputError)) {
		return exitUsage
	}
	return exitFailed
}

func problemsOf(err error) []report.Problem {
	if errors.Is(err, context.Canceled) {
		return []report.Problem{{Severity: report.Error,
			Message: "the run was cancelled; completed work is published, and the next run resumes from there", Fix: "run the job again"}}
	}
	return report.Problems(err)
}

// raise logs problems and keeps them for the annotations.
func (s *step) raise(bus *report.Bus, problems ...report.Problem) {
	for _, group := range report.GroupProblems(problems) {
		bus.Event(group.Note())
	}
	s.all.Problems = append(s.all.Problems, problems...)
}

func (s *step) setOutputs(outputs ...stepfile.Output) error {
	if s.previewsMember {
		return nil
	}
	return stepfile.Step{Getenv: s.gh.Getenv}.Outputs(outputs)
}

// errorlessWriter hides the errors of a writer: a lost log must not end a deployment, and go-githubactions panics on them.
type errorlessWriter struct{ w io.Writer }

func (s errorlessWriter) Write(p []byte) (int, error) {
	_, _ = s.w.Write(p)
	return len(p), nil
}

// warn logs a warning and keeps it for the annotations.
func (s *step) warn(message, fix string) {
	s.raise(report.Serial(newSink(s.log)), report.Problem{Severity: report.Warning, Message: message, Fix: fix})
}

// warnOf adds a warning annotation if err is not nil.
func (s *step) warnOf(err error, consequence string) {
	if err != nil {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: consequence + ": " + err.Error()})
	}
}

// note writes a NOTE line to the log.
func (s *step) note(text string) {
	s.log.resume()
	for _, line := range (&console.Transcript{}).Lines(report.Note{Word: "NOTE", Text: text}) {
		s.log.status(line)
	}
}

// failResult sets the output result to failed, and keeps the other outputs. It returns an exit code.
func (s *step) failResult() int {
	s.tally.result = report.RunFailed
	if err := s.setOutputs(outputsOf(Result{}, s.tally)...); err != nil {
		return s.fail(report.Serial(newSink(s.log)), err)
	}
	return exitOK
}
