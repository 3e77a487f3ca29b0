package cli

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli/demo"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newDemo(o *globalOptions, action Action) *cobra.Command {
	var dir string
	var installTofu bool
	c := &cobra.Command{
		Use:   "demo",
		Short: "Deploy an example repository offline",
		Long: `Demo creates an example repository and a bare remote in a new directory, and
runs the Action there three times. A push deploys two Units, a pull request
plans a change, and a schedule repairs drift. It prints excerpts of each job;
--verbose adds the tools' output. With --output json or yaml, it only deploys.

The Units use the terraform or tofu on PATH. If there is neither, they are shell
commands.

The demo ignores your Git and Terraform settings, and the variables of a CI job.
It needs no network and changes nothing outside its directory, unless
--install-tofu downloads OpenTofu into your cache.`,
		Example: `  gitopsctr demo
  gitopsctr demo --dir ./try`,
		RunE: func(c *cobra.Command, _ []string) error { return o.demo(c, action, dir, installTofu) },
	}
	c.Flags().StringVar(&dir, "dir", "", "empty or new directory for the example (default: a new temporary one)")
	c.Flags().BoolVar(&installTofu, "install-tofu", false, "download and verify OpenTofu if there is neither terraform nor tofu")
	return c
}

func (o *globalOptions) demo(c *cobra.Command, action Action, dir string, installTofu bool) error {
	o.started = true
	if err := o.checkOutput(); err != nil {
		return err
	}
	if err := o.checkVerbosity(c); err != nil {
		return err
	}
	example, err := demo.Choose(o.io.Environ, installTofu)
	if err != nil {
		return err
	}
	workspace, err := demo.Create(c.Context(), dir, example, o.io.Environ)
	if err != nil {
		return err
	}
	if example.Notice != "" && !o.quiet {
		_, _ = fmt.Fprintln(o.io.Err, example.Notice)
	}

	isolated := *o.io
	isolated.Environ = workspace.Environ
	o.io = &isolated
	if o.structured() {
		return o.convergeDemo(c, workspace)
	}
	tour := demo.Tour{Workspace: workspace, Out: o.io.Err, RunJob: func(ctx context.Context, job demo.Job) (demo.Log, error) {
		return o.runDemoJob(ctx, action, job)
	}}
	if o.quiet {
		tour.Out = io.Discard
	}
	if err := tour.Run(c.Context()); err != nil {
		return err
	}
	return o.printDemoResult(c.Context(), workspace)
}

// runDemoJob runs the Action, and shows the events of its engines as a command would. The job's own log is printed only after a failure.
func (o *globalOptions) runDemoJob(ctx context.Context, action Action, job demo.Job) (demo.Log, error) {
	screen := o.demoScreen(job.Event)
	open := func(ctx context.Context, s *IO, settings Settings) (*engine.Engine, func() error, error) {
		settings.Sink = report.Serial(settings.Sink, screen)
		return o.open(ctx, s, settings)
	}
	var output strings.Builder
	code := action(ctx, &IO{In: o.io.In, Out: &output, Err: &output, Environ: job.Environ, Getwd: o.io.Getwd}, open)
	log := demo.Log(output.String())
	if code == ExitOK || ctx.Err() != nil {
		return log, ctx.Err()
	}
	return "", fmt.Errorf("the job of the event %s has failed; its log follows\n%s", job.Event, strings.TrimSpace(log.Text()))
}

// demoScreen returns the sink that shows a job of the demo on standard error.
func (o *globalOptions) demoScreen(event demo.Event) report.Sink {
	t := o.newTerminal()
	t.Confirmed = true
	if o.quiet || o.verbose {
		return t
	}
	command := "converge"
	if event == demo.PullRequest {
		command = "plan"
	}
	t.BeBrief(console.Brief{Title: titles[command].whole, Repairs: event == demo.Schedule})
	return demo.Excerpts{To: t}
}

// convergeDemo deploys the example without a tour, so that structured output is the report of one run.
func (o *globalOptions) convergeDemo(c *cobra.Command, workspace *demo.Workspace) error {
	o.settings.Directory = workspace.Repository
	o.settings.Terraform = "" // the example was chosen by PATH, not by GITOPSCTR_TERRAFORM
	o.brief = true
	request := converge.Request{ApplyRequest: apply.Request{Target: environment.Target{Environment: "dev"},
		Authored: true, SourceRevision: "HEAD"}}
	return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		return e.Converge(ctx, request)
	})
}

// printDemoResult prints the commands to try next, and the status of the deployed environment.
func (o *globalOptions) printDemoResult(ctx context.Context, workspace *demo.Workspace) error {
	program, err := workspace.KeepProgram()
	if err != nil {
		return fmt.Errorf("keep gitopsctr for the next steps: %w; install it with go install", err)
	}
	if _, err := fmt.Fprintf(o.io.Out, "\n%s\n$ gitopsctr status -e dev\n", workspace.NextSteps(program)); err != nil {
		return err
	}
	status := []string{"status", "--environment", "dev", "--repository", workspace.Repository}
	if code := Run(ctx, o.io, status, o.open, nil); code != ExitOK {
		return &exitError{code: code}
	}
	return nil
}
