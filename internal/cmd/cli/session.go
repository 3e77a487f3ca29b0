package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Settings are what a command knows of how the engine is to be set up; the composition root does it.
type Settings struct {
	Repository  string
	Remote      string
	MaxParallel int
	// Terraform is the path of the tool to use; TerraformVersion and OpenTofuVersion ask to fetch exactly that version.
	Terraform, TerraformVersion, OpenTofuVersion string
	LockTimeout                                  time.Duration
	// DriverEnv are names of variables that drivers get although they are withheld from them.
	DriverEnv []string
	// PlanBuild makes plans build the images that are not published yet.
	PlanBuild bool
	// SkipRefresh makes Terraform plans use the stored state.
	SkipRefresh bool
	// Token is for pushes; "" takes it from the environment.
	Token string
	// TemplateToken is for the repositories that StackTemplates are taken from; "" takes it from the environment.
	TemplateToken           string
	AuthorName, AuthorEmail string
	// SigningKey is the SSH private key that signs commits, or its path; "" takes it from the environment.
	SigningKey string
	Sink       report.Sink
	// Confirm asks before anything moves; nil is a yes.
	Confirm func(ctx context.Context, intent report.Intent) error
	// Offline reads the refs as the clone last saw them.
	Offline bool
}

// Open makes an engine from settings; done releases it and everything temporary.
type Open func(ctx context.Context, s *IO, settings Settings) (e *engine.Engine, done func() error, err error)

// globalOptions are the flags that every command takes.
type globalOptions struct {
	io         *IO
	open       Open
	started    bool // a command has begun: the command line was well formed
	repository string
	remote     string
	verbose    bool
	quiet      bool
	output     string
	offline    bool

	maxParallel                                  int
	terraform, terraformVersion, opentofuVersion string
	lockTimeout                                  time.Duration
	planBuild                                    bool
	refresh                                      bool
	driverEnv                                    []string
}

// driverFlags adds the flags of commands that run drivers.
func (o *globalOptions) driverFlags(c *cobra.Command) {
	f := c.Flags()
	f.IntVar(&o.maxParallel, "max-parallel", 0, "")
	f.StringVar(&o.terraform, "terraform", o.io.Getenv("GITOPSCTR_TERRAFORM"), "")
	f.StringVar(&o.terraformVersion, "terraform-version", "", "")
	f.StringVar(&o.opentofuVersion, "opentofu-version", "", "")
	f.DurationVar(&o.lockTimeout, "lock-timeout", 5*time.Minute, "")
	f.StringSliceVar(&o.driverEnv, "driver-env", names(o.io.Getenv("GITOPSCTR_DRIVER_ENV")), "")
	// The help names the variables, so it does not print their values as a second default.
	f.Lookup("terraform").DefValue, f.Lookup("driver-env").DefValue = "", "[]"
	c.MarkFlagsMutuallyExclusive("terraform", "terraform-version", "opentofu-version")
}

// names are the words of a list with commas or blanks between.
func names(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

func targetFlags(c *cobra.Command, t *engine.Target, candidate bool) {
	f := c.Flags()
	environmentFlag(c, &t.Environment, "name of the environment (required)")
	f.StringVar(&t.DesiredRef, "desired-ref", "", "")
	f.StringVar(&t.ObservedRef, "observed-ref", "", "")
	if candidate {
		f.StringVar(&t.CandidateRef, "candidate-ref", "", "")
	}
}

// require returns a usage error unless every named flag was given a value.
func require(c *cobra.Command, names ...string) error {
	for _, name := range names {
		f := c.Flags().Lookup(name)
		if name == "environment" { // looked for when the repository is open
			if c.Annotations == nil {
				c.Annotations = map[string]string{}
			}
			c.Annotations[needsEnvironment] = "yes"
			continue
		}
		if f.Value.String() == "" || f.Value.String() == "[]" {
			return &engine.UsageError{Message: fmt.Sprintf("%s needs --%s", c.CommandPath(), name)}
		}
	}
	return nil
}

func (o *globalOptions) checkOutput() error {
	if o.output == "text" || o.forPrograms() {
		return nil
	}
	return &engine.UsageError{Message: fmt.Sprintf("--output must be text, json or yaml, not %q", o.output)}
}

// run opens an engine, runs op on it and prints the outcome.
func (o *globalOptions) run(c *cobra.Command, consent *consent,
	op func(ctx context.Context, e *engine.Engine) (engine.Outcome, error)) (err error) {
	o.started = true
	if err := o.checkOutput(); err != nil {
		return err
	}
	if o.maxParallel < 0 {
		return mistake(c, fmt.Sprintf("--max-parallel must be 1 or more, not %d", o.maxParallel))
	}
	if o.quiet && o.verbose {
		return mistake(c, "--quiet and --verbose exclude each other")
	}
	bus := report.Serial(o.terminal(c))
	beat := heartbeat
	if o.live() {
		beat = refresh
	}
	defer bus.Heartbeat(c.Context(), beat)()
	settings := Settings{
		Repository: o.repository, Remote: o.remote, MaxParallel: o.maxParallel, Terraform: o.terraform,
		TerraformVersion: o.terraformVersion, OpenTofuVersion: o.opentofuVersion, LockTimeout: o.lockTimeout,
		PlanBuild: o.planBuild, SkipRefresh: c.Flags().Changed("refresh") && !o.refresh, DriverEnv: o.driverEnv, Sink: bus, Offline: o.offline,
	}
	if consent != nil {
		settings.Confirm = consent.ask
	}
	e, done, err := o.open(c.Context(), o.io, settings)
	if err != nil {
		return errors.Join(err, o.printRun(c, report.Run{}, err))
	}
	defer func() { err = errors.Join(err, done()) }()
	if err := onlyEnvironment(c, e); err != nil {
		return err
	}
	outcome, err := op(c.Context(), e)
	outcome.Run = named(c, outcome.Run)
	if o.forPrograms() {
		e.Complete(c.Context(), &outcome.Run)
	}
	outcome.Run, err = e.Redact(outcome.Run, err)
	if printErr := o.printRun(c, outcome.Run, err); printErr != nil || err != nil {
		return errors.Join(err, printErr)
	}
	return o.writeOutputs(outcome)
}

// terminal shows what happens on standard error. The reports that status, plan and verify are called for go to standard output, where
// that is not for a program.
func (o *globalOptions) terminal(c *cobra.Command) *console.Terminal {
	colour := func(w io.Writer) bool {
		isTerminal, isRegular := streamKind(w)
		return console.Colour(o.io.Getenv, isTerminal, isRegular)
	}
	t := console.NewTerminal(o.io.Err, colour(o.io.Err))
	t.Quiet, t.Verbose = o.quiet, o.verbose
	previews := c.Name() == "converge" && c.Flags().Lookup("dry-run").Value.String() == "true"
	if (previews || slices.Contains([]string{"status", "plan", "verify"}, c.Name())) && !o.forPrograms() {
		t.ReportTo(o.io.Out, colour(o.io.Out))
	}
	if o.live() {
		t.Watch(console.NewLive(o.io.Err, colour(o.io.Err), o.screen, time.Now))
	}
	return t
}

// live tells whether standard error is a screen that a view can be drawn on. Logs of CI are none, also where they have a terminal.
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

// forPrograms tells whether standard output holds the whole outcome, and nothing beside it.
func (o *globalOptions) forPrograms() bool { return o.output == "json" || o.output == "yaml" }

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

// named fills in what an operation that ended early did not come to say.
func named(c *cobra.Command, run report.Run) report.Run {
	if run.Operation == "" {
		run.Operation = c.Name()
	}
	for _, name := range []string{"environment", "to-environment"} {
		if f := c.Flags().Lookup(name); f != nil && run.Environment == "" {
			run.Environment = singleValue(f.Value)
		}
	}
	return run
}

// singleValue returns the value of a flag, or "" if a repeatable flag was not given exactly once.
func singleValue(value pflag.Value) string {
	list, repeatable := value.(pflag.SliceValue)
	switch {
	case !repeatable:
		return value.String()
	case len(list.GetSlice()) == 1:
		return list.GetSlice()[0]
	}
	return ""
}

// printRun prints the report for programs, where they ask for it. What failed is among its problems.
func (o *globalOptions) printRun(c *cobra.Command, run report.Run, err error) error {
	if !o.forPrograms() {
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

// heartbeat is how often a driver that says nothing is reported to be still running.
const heartbeat = 30 * time.Second

// refresh is how often a live view is drawn anew.
const refresh = 250 * time.Millisecond

// streamKind tells whether a stream is a terminal, or a regular file.
func streamKind(w io.Writer) (isTerminal, isRegular bool) {
	f, ok := sanitize.Raw(w).(*os.File)
	if !ok {
		return false, false
	}
	info, err := f.Stat()
	return term.IsTerminal(int(f.Fd())), err == nil && info.Mode().IsRegular()
}
