// Package action is the face of gitopsctr in a GitHub Actions job: it reads inputs and the event, makes Requests, and
// writes the log, annotations, outputs and the job summary.
//
// It decides nothing about state: what a Request does is the business of Operations. Its central concern is that the
// runner obeys what a step prints: only this package writes workflow commands, over one stream, and whatever comes from
// elsewhere is made inert before it is written.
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
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// Exit codes of the Action (chapter F, 1).
const (
	exitOK = iota
	exitFailed
	exitUsage
)

// heartbeat is how often the log says that a driver still runs.
const heartbeat = 30 * time.Second

// Operations does what a Request asks. It sends events to the sink as it works; the Run of its Result is what outputs,
// annotations and the summary are made of. Units that fail make a Run with report.RunFailed and no error. An error means
// that the operation as a whole failed; its faults must not be among the Run's Problems too, and its text holds no secret.
type Operations interface {
	Run(ctx context.Context, req Request, sink report.Sink) (Result, error)
}

// A Process is what the Action gets from its surroundings.
type Process struct {
	// Getenv looks up the step's environment: inputs, the GITHUB_* facts and the paths of the command files.
	Getenv func(string) string
	// Environ is the whole of it, "NAME=value", by which misspelt inputs are found; nil looks for none.
	Environ []string
	// Dir is the absolute directory that a relative working-directory starts from, usually the workspace.
	Dir string
	// Stdout is the stream that the runner reads. Nothing else may write to it, or to stderr, meanwhile.
	Stdout io.Writer
	// Forge opens a repository of the forge at an API address; nil when there is none.
	Forge func(api, repository, token string) (Forge, error)
	// Pause waits before a comment is looked at again; nil waits for real.
	Pause func(context.Context, time.Duration) error
}

// Run reads the step's inputs, has their Requests done and reports. It returns the exit code: 0, 1 when an operation
// failed or ended as fail-on forbids, 2 when an input is wrong.
func Run(ctx context.Context, p Process, ops Operations) int {
	gh := githubactions.New(githubactions.WithGetenv(p.Getenv), githubactions.WithWriter(silent{p.Stdout}))
	s := &step{gh: gh, log: newWorkflow(gh, silent{p.Stdout}), pause: p.Pause}
	if s.pause == nil {
		s.pause = pause.For
	}
	s.log.mask(gh.GetInput("github-token"))
	s.all.Environment = gh.GetInput("environment")
	code := s.run(ctx, p, ops)
	for _, a := range export.Annotations(s.all) {
		s.log.annotate(a)
	}
	return code
}

// A step is one run of the Action.
type step struct {
	gh  *githubactions.Action
	log *workflow
	// all gathers what every operation of the step has to say to people, for annotations: the runner limits these by step.
	all   report.Run
	tally tally
	// repair is the result of the step's drift repair, if it made one.
	repair Result
	// pause waits for a moment.
	pause func(context.Context, time.Duration) error
}

func (s *step) run(ctx context.Context, p Process, ops Operations) int {
	event, err := readEvent(s.gh)
	if err == nil {
		err = misspelt(p.Environ)
	}
	if err != nil {
		return s.refuse(err)
	}
	event = s.ask(ctx, p, event)
	job, err := Parse(s.gh.GetInput, event, p.Dir)
	for _, w := range job.Warnings {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: w})
	}
	if err != nil {
		return s.refuse(err)
	}
	if job.Idle != "" {
		return s.rest(job.Idle)
	}
	code := exitOK
	for _, req := range job.Requests {
		// A failed deployment must not hide the drift of other Units.
		if s.tally.result == report.RunFailed && (req.Operation != params.Verify || code == exitUsage || ctx.Err() != nil) {
			break
		}
		s.all.Environment = req.Environment
		result := s.do(ctx, p, req, event, len(job.Requests), ops)
		code = max(code, result)
		if (req.Operation == params.Rollback || req.Operation == params.Delete) && s.tally.result == report.RunProposed { // to be merged first
			break
		}
	}
	return code
}

// do has one Request done and writes what became of it.
func (s *step) do(ctx context.Context, p Process, req Request, event Event, of int, ops Operations) int {
	sink := newSink(s.log)
	bus := report.Serial(sink)
	if req.Operation == params.Comment {
		return s.doComment(ctx, p, req, event, bus)
	}
	comment := s.openComment(ctx, p, req, event)
	stop := bus.Heartbeat(ctx, heartbeat)
	req.Review.PullRequests = reviewedPlans(p, req, event)
	req.ListCommits = commentsOnOutcome(p, req, event)
	done, err := s.runOnce(ctx, req, bus, ops)
	err = errors.Join(err, keepRecord(p, req, comment, &done))
	run := done.Run
	s.tally.changed = union(s.tally.changed, done.Publication.Units)
	s.tally.reconciled = s.tally.reconciled || done.Reconciled != nil && *done.Reconciled
	stop()
	sink.Close()
	if run.Operation == "" { // it failed before it began
		run.Operation, run.Environment = string(req.Operation), req.Environment
	}

	if text := event.behind(); text != "" && req.Operation == params.Plan {
		behind := report.Problem{Severity: report.Warning, Message: text}
		run.Problems = append(run.Problems, behind)
		bus.Event(behind)
	}
	s.all.Problems = append(s.all.Problems, run.Problems...)
	s.all.Units = append(s.all.Units, run.Units...)
	code := verdict(done, req.FailOn)
	if err != nil {
		run.Result, done = report.RunFailed, Result{}
		run.Problems = append(run.Problems, problemsOf(err)...)
		code = s.fail(bus, err)
	} else if code != exitOK && run.Result != report.RunFailed {
		problems := forbidden(done, req.FailOn)
		run.Problems = append(run.Problems, problems...)
		s.raise(bus, problems...)
	}
	s.answer(done.Text)
	done.Run = run
	s.tally.add(run)
	s.tally.planJSON = s.planFiles(req, run)
	s.tally.commentURL = s.closeComment(ctx, comment, run, event.PullRequest) + s.commentOutcome(ctx, p, req, done, event)
	s.driftIssue(ctx, p, req, run, event)
	if err := s.files().Outputs(outputsOf(done, s.tally)); err != nil {
		code = max(code, s.fail(bus, err))
	}
	s.summarize(req, done, event, of)
	return code
}

// doComment posts a plan from a file and writes where it is.
func (s *step) doComment(ctx context.Context, p Process, req Request, event Event, bus *report.Bus) int {
	code := exitOK
	s.tally.result = report.RunPublished
	err := s.commentFromFile(ctx, p, req, event)
	if err != nil {
		s.tally.result, code = report.RunFailed, s.fail(bus, err)
	}
	outputs := outputsOf(Result{}, s.tally)
	if err == nil {
		outputs = append(outputs, stepfile.Output{Name: "comment-url", Value: s.tally.commentURL})
	}
	if err := s.files().Outputs(outputs); err != nil {
		return max(code, s.fail(bus, err))
	}
	return code
}

// rest ends a step that has nothing to do on its event, and says why.
func (s *step) rest(why string) int {
	s.raise(report.Serial(newSink(s.log)), report.Problem{Severity: report.Notice, Message: "nothing to do: " + why})
	s.tally.result = report.RunUnchanged
	if err := s.files().Outputs(outputsOf(Result{}, s.tally)); err != nil {
		return s.fail(report.Serial(newSink(s.log)), err)
	}
	return exitOK
}

// refuse ends a step that does nothing, as its inputs or its event cannot be right.
func (s *step) refuse(err error) int {
	bus := report.Serial(newSink(s.log))
	code := s.fail(bus, err)
	s.tally.result = report.RunFailed
	if err := s.files().Outputs(outputsOf(Result{}, s.tally)); err != nil {
		code = max(code, s.fail(bus, err))
	}
	return code
}

// fail says what is wrong and returns the exit code for it.
func (s *step) fail(bus *report.Bus, err error) int {
	s.raise(bus, problemsOf(err)...)
	if usage := (*InputError)(nil); errors.As(err, &usage) {
		return exitUsage
	}
	return exitFailed
}

// problemsOf says what is wrong as the log, the annotations and the summary do.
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
		bus.Event(group)
	}
	s.all.Problems = append(s.all.Problems, problems...)
}

// answer writes an answer of several lines to the log.
func (s *step) answer(text string) {
	for line := range strings.Lines(text) {
		s.log.quote(strings.TrimRight(line, "\n"))
	}
	s.log.resume()
}

// summarize adds to the job summary. That this fails is worth a warning, never a failed deployment.
func (s *step) summarize(req Request, done Result, event Event, of int) {
	text := ""
	if done.Promotion != nil {
		text = done.Promotion.Summary
	}
	if req.Operation != params.Prepare && req.Operation != params.CheckCandidate && req.Operation != params.Get {
		drawn, size := dependencyGraph(done.Run)
		text += markdown.Summary(done.Run, markdown.SummaryOptions{
			ServerURL: event.ServerURL, Repository: event.Repository, Graph: drawn, GraphSize: size,
			Limit: max(1000, markdown.SummaryLimit/of-len(text)-1),
		})
	}
	if done.Text != "" {
		text += markdown.CodeBlock(done.Text)
	}
	if text != "" {
		text += "\n"
	}
	if err := s.files().Summary(text); err != nil {
		s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: err.Error()})
	}
}

// files are those that the step leaves for later ones.
func (s *step) files() stepfile.Step { return stepfile.Step{Getenv: s.gh.Getenv} }

// silent hides the errors of a writer: a lost log must not end a deployment, and go-githubactions panics on them.
type silent struct{ w io.Writer }

func (s silent) Write(p []byte) (int, error) {
	_, _ = s.w.Write(p)
	return len(p), nil
}
