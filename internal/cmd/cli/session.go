package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Settings configure the engine of one command.
type Settings struct {
	params.Settings
	Remote string
	Sink   report.Sink
	// Confirm asks before anything changes; nil confirms.
	Confirm func(ctx context.Context, preview report.Preview) error
	// Offline reads the branches as the clone last fetched them.
	Offline bool
}

// Open makes an engine from settings; done releases it and everything temporary.
type Open func(ctx context.Context, s *IO, settings Settings) (e *engine.Engine, done func() error, err error)

// globalOptions are the flags that every command takes.
type globalOptions struct {
	io       *IO
	open     Open
	started  bool // a command has begun: the command line was well formed
	remote   string
	verbose  bool
	quiet    bool
	output   string
	offline  bool
	brief    bool // print one line for each Unit, also without a terminal
	settings params.Settings
	review   params.Review
}

func (o *globalOptions) checkOutput() error {
	if o.output == "text" || o.structured() {
		return nil
	}
	return &operation.UsageError{Message: fmt.Sprintf("--output must be text, json or yaml, not %q", o.output)}
}

// run opens an engine, runs op on it and prints the outcome.
func (o *globalOptions) run(c *cobra.Command, prompt *prompt,
	op func(ctx context.Context, e *engine.Engine) (operation.Outcome, error)) (err error) {
	o.started = true
	if err := o.checkOutput(); err != nil {
		return err
	}
	if o.settings.MaxParallel < 0 {
		return usageError(c, fmt.Sprintf("--max-parallel must be 1 or more, not %d", o.settings.MaxParallel))
	}
	if o.quiet && o.verbose {
		return usageError(c, "--quiet and --verbose exclude each other")
	}
	bus := report.Serial(o.terminal(c))
	beat := heartbeat
	if o.live() {
		beat = refresh
	}
	defer bus.Heartbeat(c.Context(), beat)()
	settings := Settings{Settings: o.settings, Remote: o.remote, Sink: bus, Offline: o.offline}
	if prompt != nil {
		settings.Confirm = prompt.ask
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
	environment := cmp.Or(flagValue(c, "to-environment"), flagValue(c, "environment"))
	if policy, invalid := o.review.Policy(e.Directory, environment); invalid != nil {
		err = optionError(c, invalid)
	} else if err = e.Enforce(c.Context(), environment, policy); errors.Is(err, review.ErrNothingBlocked) {
		err = optionError(c, &params.Error{Option: "approve", Problem: "cannot be used: " + err.Error()})
	} else if err == nil {
		outcome, err = op(c.Context(), e)
	}
	outcome.Run = named(c, outcome.Run)
	if o.structured() {
		e.Complete(c.Context(), &outcome.Run)
	}
	outcome.Run, err = e.Redact(outcome.Run, err)
	if printErr := o.printRun(c, outcome.Run, err); printErr != nil || err != nil {
		return errors.Join(err, printErr)
	}
	return o.writeOutputs(outcome)
}

// terminal logs to standard error. The text reports of status, plan and verify go to standard output.
func (o *globalOptions) terminal(c *cobra.Command) *console.Terminal {
	colour := func(w io.Writer) bool {
		isTerminal, isRegular := streamKind(w)
		return console.Colour(o.io.Getenv, isTerminal, isRegular)
	}
	t := console.NewTerminal(o.io.Err, colour(o.io.Err))
	t.Quiet, t.Verbose, t.Brief = o.quiet, o.verbose, o.brief
	t.Confirmed, t.ThenConverges = flagIsSet(c, "yes"), flagIsSet(c, "converge")
	previews := c.Name() == "converge" && c.Flags().Lookup("dry-run").Value.String() == "true" ||
		(c.Name() == "rollback" || c.Name() == "promote") && c.Flags().Lookup("plan").Value.String() == "true"
	if (previews || slices.Contains([]string{"status", "plan", "verify"}, c.Name())) && !o.structured() {
		t.ReportTo(o.io.Out, colour(o.io.Out))
		t.WrapAt(o.statusScreen().Width)
	}
	if o.live() {
		t.Watch(console.NewLive(o.io.Err, colour(o.io.Err), o.screen, time.Now))
	}
	return t
}

// live reports whether to draw a live view on standard error. CI logs never get one.
func (o *globalOptions) live() bool {
	isTerminal, _ := streamKind(o.io.Err)
	kind := o.io.Getenv("TERM")
	return isTerminal && !o.quiet && !o.verbose && kind != "" && kind != "dumb" && o.io.Getenv("CI") == ""
}

// screen is the size of the terminal on standard error.
func (o *globalOptions) screen() (width, height int) {
	if f, ok := sanitize.Raw(o.io.Err).(*os.File); ok {
		if width, height, err := term.GetSize(int(f.Fd())); err == nil && width > 0 && height > 0 {
			return width, height
		}
	}
	return 80, 24
}

// structured reports whether standard output is reserved for JSON or YAML.
func (o *globalOptions) structured() bool { return o.output == "json" || o.output == "yaml" }

// readerGone reports whether the only failure in err is that the reader of our output has exited. A closed pipe neither fails
// a command nor hides an error that is joined to it.
func readerGone(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(part error) bool { return !readerGone(part) })
	}
	var write *fs.PathError
	return errors.As(err, &write) && write.Op == "write" && (write.Path == os.Stdout.Name() || write.Path == os.Stderr.Name()) &&
		(errors.Is(write.Err, syscall.EPIPE) || errors.Is(write.Err, syscall.EIO))
}

// ignoreClosedPipe drops a write error that only means that the reader has exited, so that the command still reaches its verdict.
func ignoreClosedPipe(err error) error {
	if readerGone(err) {
		return nil
	}
	return err
}

// named fills in the operation and environment of a run that ended early.
func named(c *cobra.Command, run report.Run) report.Run {
	run.Operation = cmp.Or(run.Operation, c.Annotations[formerName], c.Name())
	run.Environment = cmp.Or(run.Environment, flagValue(c, "environment"), flagValue(c, "to-environment"))
	return run
}

// printRun prints the run as JSON or YAML if requested, with err among its problems.
func (o *globalOptions) printRun(c *cobra.Command, run report.Run, err error) error {
	if !o.structured() {
		return nil
	}
	run = named(c, run)
	if err != nil {
		if run.Result != report.RunDrifted { // drift exits with 1, but is a result of its own
			run.Result = report.RunFailed
		}
		run.Problems = append(slices.Clone(run.Problems), report.Problems(err)...)
	}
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

// streamKind reports whether a stream is a terminal or a regular file.
func streamKind(w io.Writer) (isTerminal, isRegular bool) {
	f, ok := sanitize.Raw(w).(*os.File)
	if !ok {
		return false, false
	}
	info, err := f.Stat()
	return term.IsTerminal(int(f.Fd())), err == nil && info.Mode().IsRegular()
}

// withEngine opens an engine for a command that only reads and prints by itself.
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
	_, err = e.Redact(report.Run{}, op(c.Context(), e))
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
