// Package cli is the command-line entry point. It turns arguments into engine requests, and outcomes into output and exit codes.
package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Version is set by the linker in release builds.
var Version = unreleased

const unreleased = "0.1.0-dev"

// Exit codes.
const (
	ExitOK      = 0
	ExitFailure = 1
	ExitUsage   = 2
	// ExitDifferent is returned with --exit-code for pending work, planned changes or drift.
	ExitDifferent = 3
	// ExitInterrupted is the shell's code for SIGINT.
	ExitInterrupted = 130
)

// IO holds the streams and the environment of the process.
type IO struct {
	In       io.Reader
	Out, Err io.Writer
	// Environ is the environment as os.Environ returns it.
	Environ []string
	// Getwd returns the working directory.
	Getwd func() (string, error)
	// Observe, if set, receives the redacted result of an operation while its engine is open. Tests check properties of every run with it.
	Observe func(context.Context, *engine.Engine, report.Run, error)
}

// Getenv returns the value of an environment variable, "" when unset.
func (s *IO) Getenv(name string) string {
	for _, entry := range slices.Backward(s.Environ) {
		if value, ok := strings.CutPrefix(entry, name+"="); ok {
			return value
		}
	}
	return ""
}

// escaped returns a copy of s whose output streams escape GitHub workflow commands, so that the runner executes none that a tool or a
// document contains. Standard output is left alone if it is a regular file, which the runner does not read.
func (s *IO) escaped() *IO {
	out := *s
	out.Err = sanitize.NewWriter(s.Err)
	if _, isRegular := streamKind(s.Out); !isRegular {
		out.Out = sanitize.NewWriter(s.Out)
	}
	return &out
}

// unescaped undoes escaped, for the Action, which writes workflow commands itself.
func (s *IO) unescaped() *IO {
	out := *s
	out.Out = sanitize.Raw(s.Out)
	out.Err = sanitize.Raw(s.Err)
	return &out
}

// An Action runs the GitHub Action entry point with the variables and streams of s, and returns its exit code.
type Action func(ctx context.Context, s *IO, open Open) int

// exitError carries the exit code of a command that has already printed its result. Run prints nothing for it.
type exitError struct{ code int }

func (e *exitError) Error() string { return fmt.Sprintf("exit code %d", e.code) }

// Run executes the command line args (without the program's name) and returns the exit code.
func Run(ctx context.Context, s *IO, args []string, open Open, action Action) int {
	if s.Getenv("GITHUB_ACTIONS") != "" { // the runner executes workflow commands in our output
		s = s.escaped()
	}
	options := &globalOptions{io: s, open: open, args: args}
	root := newRoot(options, action)
	if slices.ContainsFunc(args, isCompletionRequest) {
		options.completeFlags(root)
	}
	if slices.Equal(args, []string{"-v"}) { // with a command, -v is --verbose
		args = []string{"--version"}
	}
	root.SetArgs(splitFamily(args))
	root.SetIn(s.In)
	root.SetOut(s.Out)
	root.SetErr(s.Err)
	err := root.ExecuteContext(ctx)
	var exit *exitError
	var usage *operation.UsageError
	isOurs := errors.As(err, &usage) || errors.As(err, &exit)
	if err != nil && !options.started && !isOurs { // cobra refused the command line
		err = parseError(root, args, err)
	}
	if errors.As(err, &usage) {
		err = cmp.Or(singleDashError(root, args), err)
	}
	switch {
	case err == nil, readerGone(err):
		return ExitOK
	case errors.As(err, &exit):
		return exit.code
	case errors.As(err, &usage):
		message := "gitopsctr: " + strings.Join(sanitize.Lines(usage.Message), "\n")
		_, _ = fmt.Fprintln(s.Err, console.WrapFirstLine(message, options.proseWidth()))
		return ExitUsage
	case errors.Is(err, context.Canceled) && ctx.Err() != nil:
		printInterruption(s, err)
		return ExitInterrupted
	}
	options.printFailure(err)
	return ExitFailure
}

// printFailure prints one FAILED entry per cause, unless the error only repeats the result on the screen.
func (o *globalOptions) printFailure(err error) {
	log := o.log
	if log == nil {
		log = console.NewTerminal(o.io.Err, false)
	}
	refused, ok := errors.AsType[*operation.RefusedError](err)
	if ok && errors.Is(refused, errDeclined) {
		log.Decline(refused.Consequence(), refused.Remedies)
		if err.Error() == refused.Error() { // a no is not a failure
			return
		}
	}
	if repeatsResult := log.ShowedFailure() && onlyListsUnits(err); !repeatsResult {
		log.Fail(err, o.proseWidth())
	}
}

// printInterruption reports an interruption and any other errors.
func printInterruption(s *IO, err error) {
	if operation.RefusedAtOnce(err) {
		_, _ = fmt.Fprintln(s.Err, "    FAILED   gitopsctr: interrupted; no ref was moved and nothing was run")
		return
	}
	for _, line := range sanitize.Lines(strings.TrimSpace(err.Error())) {
		if line != context.Canceled.Error() {
			_, _ = fmt.Fprintf(s.Err, "    FAILED   gitopsctr: %s\n", line)
		}
	}
	_, _ = fmt.Fprintln(s.Err, "    FAILED   gitopsctr: interrupted; completed work is published, and the next run resumes from there")
}

func newRoot(options *globalOptions, action Action) *cobra.Command {
	root := &cobra.Command{
		Use:   "gitopsctr",
		Short: "A GitOps delivery controller that runs inside a CI job",
		Long: `gitopsctr deploys environments from a CI job, with Git as its only database.

In an empty repository:       gitopsctr create project NAME
With existing Terraform code: gitopsctr init
To see an example first:      gitopsctr demo

You describe each deployment as a Unit on the source branch. An environment's
desired branch stores the resolved Units. Its observed branch stores a Receipt
for each successful deployment.`,
		SilenceUsage:  true,
		SilenceErrors: true,
		Version:       Version,
	}
	root.SetFlagErrorFunc(flagError)
	root.SetHelpCommand(helpCommand())
	flags := root.PersistentFlags()
	flags.StringVar(&options.settings.Directory, "repository", "",
		"directory inside the repository (default: $GITOPSCTR_REPOSITORY, else the working directory)")
	flags.StringVar(&options.remote, "remote", "origin", "Git remote that stores the state branches")
	flags.BoolVarP(&options.verbose, "verbose", "v", false,
		"also print branches, commits, Unit details and all tool output")
	flags.BoolVarP(&options.quiet, "quiet", "q", false, "print only results, warnings and errors")
	flags.StringVarP(&options.output, "output", "o", "text", "output format: text, json or yaml")
	root.AddCommand(
		newApply(options), newReconcile(options), newConverge(options), newPlan(options), newVerify(options), newStatus(options),
		newPromote(options), newRollback(options), newHold(options), newLiftHold(options), newCheckCandidate(options), newExec(options),
		newValidate(options), newResolveDesired(options), newGet(options), newDescribe(options), newHistory(options),
		newDiff(options), newExplain(options), newDependencies(options), newInit(options), newCreate(options),
		newSchemas(options), newDemo(options, action), newVersion(options),
		newDelete(options),
	)
	addRecovery(root, options)
	if action != nil {
		root.AddCommand(&cobra.Command{
			Use:    "action",
			Short:  "Run as a GitHub Action: inputs come from INPUT_ variables",
			Hidden: true,
			Args:   cobra.NoArgs,
			RunE: func(c *cobra.Command, _ []string) error {
				options.started = true
				if code := action(c.Context(), options.io.unescaped(), options.open); code != 0 {
					return &exitError{code: code}
				}
				return nil
			},
		})
	}
	acceptAliases(root)
	formatHelp(root)
	root.PersistentPreRunE = func(c *cobra.Command, _ []string) error {
		if err := refuseEmptyFlags(c); err != nil {
			return err
		}
		if err := options.checkRepeatedFlags(c); err != nil {
			return err
		}
		return options.defaultEnvironment(c)
	}
	for _, c := range root.Commands() {
		if c.Args == nil {
			c.Args = noArgs
		}
	}
	return root
}

func noArgs(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		if c.HasAvailableSubCommands() {
			return unknownCommand(c, args[0])
		}
		return usageError(c, fmt.Sprintf("%s takes no argument, got %q%s", c.CommandPath(), args[0], suggestFlagForArgument(c, args)))
	}
	return nil
}

// Std returns the IO of this process.
func Std() *IO {
	return &IO{In: os.Stdin, Out: os.Stdout, Err: os.Stderr, Environ: os.Environ(), Getwd: os.Getwd}
}
