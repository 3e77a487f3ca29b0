// Package action is the GitHub Action entry point. It turns inputs and the event into Requests, and writes the log, annotations,
// outputs and job summary.
//
// A step is one run of the Action. Parse turns its inputs into a Job, which is a list of Requests: a scheduled run, for example, has a
// converge and then a verify. Each Request holds a Call, which runs one operation on the engine. The operations route and deliver
// are in the package workflow, which chooses their Requests; see workflow_job.go.
//
// The runner executes workflow commands, such as ::error::, that it finds in a step's output. Only this package writes such commands,
// and it escapes all other text.
package action

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/workflow"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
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
	gh := githubactions.New(githubactions.WithGetenv(withLowerCaseBooleans(p.Getenv)), githubactions.WithWriter(errorlessWriter{p.Stdout}))
	s := &step{gh: gh, log: newJobLog(gh, errorlessWriter{p.Stdout}), process: p}
	if s.process.Pause == nil {
		s.process.Pause = pause.For
	}
	s.log.mask(gh.GetInput("github-token"))
	b := &batch{step: s, describe: workflow.Problems, setOutputs: stepfile.Step{Getenv: gh.Getenv}.Outputs}
	b.all.Environment = gh.GetInput("environment")
	b.raise(report.Serial(newSink(s.log)), p.Warnings...)
	code := b.run(ctx, ops)
	b.writeSummary()
	for _, a := range b.annotations(ctx, ops) {
		s.log.annotate(a)
	}
	return code
}

// A step is one run of the Action: its inputs, its event, and its access to the log and the forge.
type step struct {
	process Process
	event   Event
	gh      *githubactions.Action
	log     *jobLog
	forge   *forge.Repository // see openForge
}

func (b *batch) run(ctx context.Context, ops Operations) int {
	event, err := readEvent(b.gh)
	if err != nil {
		return b.end(report.RunFailed, err)
	}
	b.event = event
	if err := misspelt(b.process.Environ, b.operations(), b.gh.GetInput); err != nil {
		return b.end(report.RunFailed, err)
	}
	b.event.lookupErr = b.lookUpPullRequest(ctx)
	if b.inWorkflow() {
		return b.runInWorkflow(ctx, ops)
	}
	job, err := Parse(b.gh.GetInput, b.event, b.process.Dir)
	return b.runJob(ctx, ops, job, err)
}

// errorlessWriter hides the errors of a writer: a lost log must not end a deployment, and go-githubactions panics on them.
type errorlessWriter struct{ w io.Writer }

func (s errorlessWriter) Write(p []byte) (int, error) {
	_, _ = s.w.Write(p)
	return len(p), nil
}

// note writes a NOTE line to the log.
func (s *step) note(text string) { s.logNote(report.Note{Word: "NOTE", Text: text}) }

func (s *step) logNote(note report.Note) {
	s.log.resume()
	newSink(s.log).Event(note)
}

// annotations returns the annotations of the step. A plan reads the merge commit of its pull request, but the forge shows annotations on
// the lines of the head, so those of a plan are moved there. One whose line the head lacks marks only the file.
func (b *batch) annotations(ctx context.Context, ops Operations) []export.Annotation {
	annotations := export.Annotations(b.all)
	call, isPlan := b.last.Call.(*planCall)
	head := b.event.Proposal.SHA
	mayBeMerge := isPlan && call.Unmerged && call.Candidate == "" && head != "" && call.SourceRevision != head
	if !mayBeMerge || !slices.ContainsFunc(annotations, func(a export.Annotation) bool { return a.Line > 0 }) {
		return annotations
	}
	// If the repository cannot be opened, the plan has already failed with that error.
	_ = askAfter(ctx, ops, b.last, func(e *engine.Engine) error {
		inHead := e.Checkout.LinesInHead(ctx, call.SourceRevision, head)
		for i, a := range annotations {
			if inHead != nil && a.Line > 0 {
				annotations[i].Line = inHead(a.File, a.Line)
			}
		}
		return nil
	})
	return annotations
}
