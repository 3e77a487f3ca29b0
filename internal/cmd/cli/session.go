package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Settings configure the engine of one command.
type Settings struct {
	params.Settings
	// Verbose asks drivers for more explanations.
	Verbose bool
	Remote  string
	Sink    report.Sink
	// Confirm asks the user before anything changes. If it is nil, changes need no confirmation.
	Confirm func(ctx context.Context, preview report.Preview) error
	// ConfirmPlans asks the user about plans. It is nil unless standard input is a terminal.
	ConfirmPlans func(ctx context.Context, preview report.Preview) error
	// Offline reads the branches as the clone last fetched them.
	Offline bool
	// Action reports that the engine serves the GitHub Action.
	Action bool
	// Job describes the run of the Action.
	Job environment.Job
}

// Open builds an engine from settings. done closes the engine and removes its temporary files.
type Open func(ctx context.Context, s *IO, settings Settings) (e *engine.Engine, done func() error, err error)

// globalOptions holds the flags and state that all commands share.
type globalOptions struct {
	io   *IO
	open Open
	args []string // the whole command line
	// started is set once cobra has accepted the command line. Until then, Run treats an error from cobra as a usage error.
	started  bool
	remote   string
	verbose  bool
	quiet    bool
	output   string
	offline  bool
	brief    bool // print brief output, also without a terminal
	settings params.Settings
	review   params.Review
	failOn   params.FailOn
	// services are the values of --service. The command expands them into its request with Engine.Services.
	services []string
	// log receives the events of the command. It is nil until run has been called.
	log *console.Terminal
}

func (o *globalOptions) checkOutput() error {
	if o.output == "text" || o.structured() {
		return nil
	}
	return &operation.UsageError{Message: fmt.Sprintf("--output must be text, json or yaml, not %q", o.output)}
}

func (o *globalOptions) checkVerbosity(c *cobra.Command) error {
	if o.quiet && o.verbose {
		return usageError(c, "--quiet and --verbose exclude each other")
	}
	return nil
}

// run opens an engine, runs op on it and prints the outcome. It is for the commands that log their progress and support a JSON or YAML
// report of the run. prompt asks before the engine changes anything; nil means that nothing is asked.
func (o *globalOptions) run(c *cobra.Command, prompt *prompt,
	op func(ctx context.Context, e *engine.Engine) (operation.Outcome, error)) (err error) {
	o.started = true
	if err := o.checkOutput(); err != nil {
		return err
	}
	if o.settings.MaxParallel < 0 {
		return usageError(c, fmt.Sprintf("--max-parallel must be 1 or more, not %d", o.settings.MaxParallel))
	}
	if err := o.checkVerbosity(c); err != nil {
		return err
	}
	o.log = o.terminal(c)
	bus := report.Serial(o.log)
	beat := heartbeat
	if o.live() {
		beat = refresh
	}
	defer bus.Heartbeat(c.Context(), beat)()
	settings := Settings{Settings: o.settings, Remote: o.remote, Verbose: o.verbose, Sink: bus, Offline: o.offline}
	if prompt != nil && !prompt.onlyPlans {
		settings.Confirm = prompt.ask
	}
	if prompt != nil && prompt.hasTerminal() {
		prompt.log = bus
		settings.ConfirmPlans = prompt.ask
	}
	e, done, err := o.open(c.Context(), o.io, settings)
	if err != nil {
		return errors.Join(err, o.printRun(c, report.Run{}, err))
	}
	defer func() { err = errors.Join(err, done()) }()
	if err := onlyEnvironment(c, e); err != nil {
		return err
	}
	var outcome operation.Outcome
	err = o.enforceReview(c, e)
	if err == nil { // a refusal is reported like a failed operation
		outcome, err = op(c.Context(), e)
	}
	outcome.Run = withCommandNames(c, outcome.Run)
	if o.structured() {
		e.Complete(c.Context(), &outcome.Run)
	}
	outcome, err = e.Redact(outcome, err)
	if o.io.Observe != nil {
		o.io.Observe(c.Context(), e, outcome.Run, err)
	}
	var forbidden []report.Problem
	if err == nil { // as in the Action, a forbidden outcome keeps its result and its outputs
		forbidden = append(o.failOn.CommandProblems(outcome), o.lockedProblems(c, outcome.Run)...)
		outcome.Run.Problems = append(outcome.Run.Problems, forbidden...)
	}
	if printErr := o.printRun(c, outcome.Run, err); printErr != nil || err != nil {
		return errors.Join(err, printErr)
	}
	return errors.Join(o.writeOutputs(outcome), failureOf(forbidden))
}

// enforceReview validates the review flags and makes the engine enforce them.
func (o *globalOptions) enforceReview(c *cobra.Command, e *engine.Engine) error {
	environment := cmp.Or(flagValue(c, "to-environment"), flagValue(c, "environment"))
	policy, invalid := o.review.Policy(e.Directory, environment)
	if invalid != nil {
		return optionError(c, invalid)
	}
	err := e.Enforce(c.Context(), environment, policy)
	if errors.Is(err, planreview.ErrNothingBlocked) {
		return optionError(c, &params.Error{Option: "approve", Problem: "cannot be used: " + err.Error()})
	}
	return err
}

// structured reports whether standard output is reserved for JSON or YAML.
func (o *globalOptions) structured() bool { return o.output == "json" || o.output == "yaml" }

// withCommandNames returns run with its operation and environment filled in from the command. A run that ended early lacks them.
func withCommandNames(c *cobra.Command, run report.Run) report.Run {
	run.Operation = cmp.Or(run.Operation, report.Operation(cmp.Or(c.Annotations[reportedName], c.Name())))
	run.Environment = cmp.Or(run.Environment, flagValue(c, "environment"), flagValue(c, "to-environment"))
	return run
}

// finishedRun returns the run of a command for a report, with err among its problems.
func finishedRun(c *cobra.Command, run report.Run, err error) report.Run {
	run = withCommandNames(c, run)
	if err == nil {
		return run
	}
	if run.Result != report.RunDrifted { // drift exits with 1, but is a result of its own
		run.Result = report.RunFailed
	}
	run.Problems = append(slices.Clone(run.Problems), report.Problems(err)...)
	return run
}

// printRun prints the run as JSON or YAML if requested, with err among its problems.
func (o *globalOptions) printRun(c *cobra.Command, run report.Run, err error) error {
	if !o.structured() {
		return nil
	}
	run = finishedRun(c, run, err)
	if o.output == "yaml" {
		err = export.WriteYAML(o.io.Out, run)
	} else {
		err = export.WriteJSON(sanitize.JSON(o.io.Out), run)
	}
	return ignoreClosedPipe(err)
}

// heartbeat is the interval between progress lines of a silent driver.
const heartbeat = 30 * time.Second

// refresh is the redraw interval of the live view.
const refresh = 250 * time.Millisecond

// withEngine opens an engine and calls op. Unlike run, it logs no events and prints no outcome, so op prints its own output.
func (o *globalOptions) withEngine(c *cobra.Command, op func(ctx context.Context, e *engine.Engine) error) (err error) {
	o.started = true
	if err := o.checkOutput(); err != nil {
		return err
	}
	e, done, err := o.open(c.Context(), o.io, Settings{Settings: params.Settings{Directory: o.settings.Directory}, Remote: o.remote, Offline: o.offline})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	if err := onlyEnvironment(c, e); err != nil {
		return err
	}
	_, err = e.Redact(operation.Outcome{}, op(c.Context(), e))
	return err
}

// absolute resolves a path against the working directory.
func (o *globalOptions) absolute(path string) (string, error) {
	if filepath.IsAbs(path) {
		return filepath.Clean(path), nil
	}
	dir, err := o.io.Getwd()
	return filepath.Join(dir, path), err
}
