// Package action is the GitHub Action entry point. It turns inputs and the event into Requests, and writes the log, annotations,
// outputs and job summary.
//
// The runner executes workflow commands in a step's output. Only this package writes them, and it escapes all other text.
package action

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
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
}

// Run executes a step and returns its exit code: 1 for a failure or an outcome in fail-on, and 2 for a wrong input.
func Run(ctx context.Context, p Process, ops Operations) int {
	gh := githubactions.New(githubactions.WithGetenv(p.Getenv), githubactions.WithWriter(silent{p.Stdout}))
	s := &step{gh: gh, log: newWorkflow(gh, silent{p.Stdout}), process: p}
	if s.process.Pause == nil {
		s.process.Pause = pause.For
	}
	s.log.mask(gh.GetInput("github-token"))
	s.all.Environment = gh.GetInput("environment")
	code := s.run(ctx, ops)
	for _, a := range export.Annotations(s.all) {
		s.log.annotate(a)
	}
	return code
}

// A step is one run of the Action.
type step struct {
	process Process
	event   Event
	gh      *githubactions.Action
	log     *workflow
	forge   *forge.Repository // see openForge
	// all collects the results of all operations, because the runner limits annotations per step.
	all   report.Run
	tally tally
	// repair is the result of the step's drift repair, if it made one.
	repair Result
}

func (s *step) run(ctx context.Context, ops Operations) int {
	event, err := readEvent(s.gh)
	if err == nil {
		err = misspelt(s.process.Environ)
	}
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	s.event = event
	s.event.lookupErr = s.lookUpPullRequest(ctx)
	switch params.Operation(s.gh.GetInput("operation")) {
	case params.Route:
		return s.route(ctx, ops)
	case params.Deliver:
		return s.deliver(ctx, ops)
	}
	job, err := Parse(s.gh.GetInput, s.event, s.process.Dir)
	return s.runJob(ctx, ops, job, err)
}

// runJob runs the Requests of a Job, or reports the error of its parsing.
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
		if s.tally.result == report.RunFailed && (req.Operation != params.Verify || code == exitUsage || ctx.Err() != nil) {
			break
		}
		s.all.Environment = req.Environment
		result := s.do(ctx, req, len(job.Requests), ops)
		code = max(code, result)
		if req.Operation != params.Converge && s.tally.result == report.RunProposed { // to be merged first
			break
		}
	}
	return code
}

// do runs one Request and reports its result.
func (s *step) do(ctx context.Context, req Request, of int, ops Operations) int {
	if req.Operation == params.Comment {
		url, err := s.commentFromFile(ctx, req)
		return s.end(report.RunPublished, err, stepfile.Output{Name: "comment-url", Value: url})
	}
	sink := newSink(s.log)
	bus := report.Serial(sink)
	comment := s.beginComment(ctx, req)
	if comment != nil {
		bus = report.Serial(sink, comment)
	}
	stop := bus.Heartbeat(ctx, heartbeat)
	req.Review.PullRequests = s.notifier(req).ReviewedPlans(req.PlanAuthor)
	req.ListCommits = s.postsOutcome(req)
	done, err := s.runOnce(ctx, req, bus, ops)
	err = errors.Join(err, s.keepRecord(req, comment, &done))
	run := done.Run
	s.tally.changed = union(s.tally.changed, done.Publication.Units)
	s.tally.reconciled = s.tally.reconciled || done.Reconciled != nil && *done.Reconciled
	stop()
	sink.Close()
	if run.Operation == "" { // it failed before it began
		run.Operation, run.Environment = string(req.Operation), req.Environment
	}

	if text := s.event.behind(); text != "" && req.Operation == params.Plan {
		behind := report.Problem{Severity: report.Warning, Message: text}
		run.Problems = append(run.Problems, behind)
		bus.Event(behind)
	}
	if plan, ok := req.Call.(*planCall); ok && plan.Static && done.RecordRequired && s.event.PullRequest != 0 && report.CountPlan(run).Unplanned > 0 {
		run.Problems = append(run.Problems, report.Unreviewed())
	}
	s.all.Problems = append(s.all.Problems, run.Problems...)
	s.all.Units = append(s.all.Units, run.Units...)
	code := exitOK
	if err != nil {
		run.Result, done = report.RunFailed, Result{}
		if errors.As(err, &done.NoTarget) {
			err = errors.New(done.NoTarget.Naming("the input " + s.revisionInput()))
		}
		run.Problems = append(run.Problems, problemsOf(err)...)
		code = s.fail(bus, err)
	} else if run.Result == report.RunFailed {
		code = exitFailed
	} else if problems := forbidden(done, req.FailOn); len(problems) > 0 {
		code = exitFailed
		run.Problems = append(run.Problems, problems...)
		s.raise(bus, problems...)
	}
	s.printText(done.Text)
	done.Run = run
	if err := s.postPlan(ctx, req, comment, done); err != nil {
		done.Run.Result, done.Run.Problems = report.RunFailed, append(done.Run.Problems, problemsOf(err)...)
		code = max(code, s.fail(bus, err))
	}
	s.tally.add(done.Run)
	s.tally.planJSON = s.planFiles(req, done.Run)
	s.post(ctx, req, done)
	if err := s.files().Outputs(outputsOf(done, s.tally)); err != nil {
		code = max(code, s.fail(bus, err))
	}
	s.postPreview(ctx, req, done)
	s.summarize(req, done, of)
	return code
}

// end finishes a step that did not open the engine. An error replaces the result.
func (s *step) end(result report.Result, err error, outputs ...stepfile.Output) int {
	bus, code := report.Serial(newSink(s.log)), exitOK
	if err != nil {
		result, outputs, code = report.RunFailed, nil, s.fail(bus, err)
	}
	if err := s.files().Outputs(append(outputsOf(Result{}, tally{result: result}), outputs...)); err != nil {
		code = max(code, s.fail(bus, err))
	}
	return code
}

// fail reports an error and returns its exit code.
func (s *step) fail(bus *report.Bus, err error) int {
	s.raise(bus, problemsOf(err)...)
	if usage := (*InputError)(nil); errors.As(err, &usage) {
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

// printText writes untrusted lines to the log.
func (s *step) printText(text string) {
	for line := range strings.Lines(text) {
		s.log.quote(strings.TrimRight(line, "\n"))
	}
	s.log.resume()
}

func (s *step) files() stepfile.Step { return stepfile.Step{Getenv: s.gh.Getenv} }

// silent hides the errors of a writer: a lost log must not end a deployment, and go-githubactions panics on them.
type silent struct{ w io.Writer }

func (s silent) Write(p []byte) (int, error) {
	_, _ = s.w.Write(p)
	return len(p), nil
}

// runOnce runs a request. The drift check after a repair reuses the checks of the repair.
func (s *step) runOnce(ctx context.Context, req Request, sink report.Sink, ops Operations) (done Result, err error) {
	if req.Operation == params.Verify && s.repair.Drift != nil {
		done.Run = *s.repair.Drift
		return done, nil
	}
	if done, err = ops.Run(ctx, req, sink); done.Drift != nil {
		s.repair = done
	}
	return done, err
}

// warnOf adds a warning annotation if err is not nil.
func (s *step) warnOf(err error, consequence string) {
	if err != nil {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: consequence + ": " + err.Error()})
	}
}

func (s *step) note(text string) {
	s.log.resume()
	for _, line := range (&console.Transcript{}).Lines(report.Note{Word: "NOTE", Text: text}) {
		s.log.status(line)
	}
}
