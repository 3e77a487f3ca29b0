package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// DefaultGrace is the default time between SIGINT and SIGKILL: enough for Terraform to store and unlock its state.
const DefaultGrace = 60 * time.Second

// drainTime bounds how long Run reads on after everything in the tool's process group is gone. Only a process that left
// the group (setsid) can still hold the pipe then.
const drainTime = 2 * time.Second

var errUnfinished = errors.New("exit status 0, but it may have skipped work")

// A Command runs an untrusted program in its own process group, with only the given environment and standard input.
type Command struct {
	// Name is used in messages: "terraform apply". It must not contain secrets.
	Name string
	// Path is the program. One without a slash is looked up in the PATH of Env, see LookPath.
	Path string
	Args []string
	Dir  string
	// Env is the complete environment, see Environment. Nil is an empty environment, not the caller's.
	Env []string
	// Stdin is the standard input; nil is empty.
	Stdin io.Reader
	// Log receives standard error and, unless Stdout is set, standard output: as one stream in the order of arrival, one
	// Write per line, with its line feed. Nil discards.
	Log io.Writer
	// Stdout, when set, receives standard output as it is: neither split, masked, nor shown.
	Stdout io.Writer
	// Mask is applied to every line before Log or an error sees it. It gets the values of ::add-mask:: lines. Nil masks nothing.
	Mask *Masker
	// Grace is how long the tool has after SIGINT before it is killed; 0 is DefaultGrace.
	Grace time.Duration
	// ReadOnly reports that the tool has no side effects, so it is safe to kill.
	ReadOnly bool
	// Script marks a user's command that is safe to repeat. Once interrupted it has failed, whatever its exit code: a migration
	// may skip its remaining steps and exit with 0. The grace period covers all its processes, because a shell may end first.
	// After a success, its background processes get backgroundTime to end.
	Script bool
	// Warn receives the warning that background processes of a Script were killed. If it is nil, Log does.
	Warn func(warning string)
	// Terraform marks a tool that may print a Terraform plan, which its error must not quote. See excerpt.Builder.
	Terraform bool
	// Install is the remedy if the program is missing.
	Install string
	// Started, if set, receives the ID of the process, which is also that of its group. It must not block.
	Started func(pid int)
}

// Run waits for the command, and kills the rest of its process group. When ctx ends, the group gets one SIGINT (a second would make Terraform abandon its
// state), and SIGKILL after Grace. A tool that exits with 0 despite SIGINT has succeeded, unless it is a Script.
//
// The error is an *Error with an excerpt of the log. It wraps the cause of ctx if that ended first. See also ExitCode.
func (c Command) Run(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return &Error{Op: c.Name, Detail: "not started: " + context.Cause(ctx).Error(), Err: context.Cause(ctx)}
	}
	path, err := LookPath(c.Env, c.Path)
	if err != nil {
		return c.startError(err)
	}
	log := newLineWriter(c.Log, c.Mask)
	log.excerpt = &excerpt.Builder{Terraform: c.Terraform}
	cmd := &exec.Cmd{
		Path: path, Args: append([]string{c.Path}, c.Args...), Dir: c.Dir, Env: c.environment(), Stdin: c.Stdin,
		SysProcAttr: platform.OwnGroup(), WaitDelay: drainTime, ExtraFiles: inheritedFiles(ctx),
	}
	streams, err := c.connect(cmd, log)
	if err != nil {
		return &Error{Op: c.Name, Err: fmt.Errorf("cannot make a pipe: %w", err)}
	}
	if err := cmd.Start(); err != nil {
		streams.abandon()
		return c.startError(err)
	}
	streams.start()
	if c.Started != nil {
		c.Started(cmd.Process.Pid)
	}
	killed, waitErr := c.supervise(ctx, cmd)
	var background []string
	if waitErr == nil && c.Script {
		background = awaitBackground(cmd.Process.Pid)
	}
	platform.KillGroup(cmd.Process.Pid)
	streams.finish()
	log.flush()
	c.warnOfKilled(background)
	if waitErr == nil {
		return nil
	}
	return c.exitError(ctx, cmd.Process.Pid, killed, waitErr, log.excerpt)
}

// environment returns Env with PWD set to Dir. It never returns nil, which would make the tool inherit our environment.
func (c Command) environment() []string {
	env := slices.Clone(c.Env)
	if c.Dir != "" {
		env = append(env, "PWD="+c.Dir)
	}
	return append([]string{}, env...)
}

// supervise waits for the started tool and interrupts it when ctx ends.
func (c Command) supervise(ctx context.Context, cmd *exec.Cmd) (killed bool, err error) {
	group := cmd.Process.Pid
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case err = <-ended:
	case <-ctx.Done():
		killed, err = c.stop(ctx, group, ended)
		if err == nil && c.Script {
			err = errUnfinished
		}
	}
	return killed, err
}

func (c Command) startError(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, exec.ErrNotFound) {
		if info, statErr := os.Stat(c.Dir); c.Dir != "" && (statErr != nil || !info.IsDir()) {
			return &Error{Op: c.Name, Detail: "its working directory does not exist", Err: err}
		}
		return &Error{Op: c.Name, Detail: fmt.Sprintf("the program %s was not found", c.Path), Fix: missingProgramFix(c.Env, c.Install), Err: err}
	}
	return &Error{Op: c.Name, Detail: fmt.Sprintf("cannot start %s: %v", c.Path, err), Fix: c.Install, Err: err}
}

// exitError describes a tool that failed or was stopped, with an excerpt of its log.
func (c Command) exitError(ctx context.Context, group int, killed bool, waitErr error, log *excerpt.Builder) error {
	e := &Error{Op: c.Name, Tail: log.Tail(), Err: waitErr}
	detail := waitErr.Error()
	var exit *exec.ExitError
	signalled := errors.As(waitErr, &exit) && exit.ExitCode() < 0
	switch {
	case ctx.Err() != nil && killed:
		detail = fmt.Sprintf("killed, since it did not end after SIGINT (%v)", context.Cause(ctx))
	case ctx.Err() != nil:
		detail = fmt.Sprintf("interrupted (%v), %s", context.Cause(ctx), detail)
	}
	if ctx.Err() != nil {
		e.Err = errors.Join(context.Cause(ctx), waitErr)
	}
	if output := log.Withheld(); output != "" {
		e.Err = withheldError{e.Err, output}
	}
	e.EffectUnknown = !c.ReadOnly && (killed || signalled)
	if c.Script && ctx.Err() != nil {
		e.EffectUnknown = !c.ReadOnly && platform.GroupRuns(group)
	}
	e.Detail = detail
	if output := log.String(); output != "" {
		e.Detail += ":\n" + output
	}
	if lacksProgram(e.Detail + "\n" + log.Withheld()) {
		e.Fix = missingProgramFix(c.Env, "")
	}
	return e
}

// ExitCode returns the exit status in the error of a Command. It returns false if err has none or a signal ended the tool.
func ExitCode(err error) (int, bool) {
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() < 0 {
		return 0, false
	}
	return exit.ExitCode(), true
}

// backgroundTime is how long the processes of a Script may outlive it, as in a step of GitHub's runner. A cancellation does not shorten it,
// because the Script would then count as successful without their work.
const backgroundTime = 5 * time.Second

// awaitBackground waits for the processes that the leader of a group has left. It returns the programs that still run after backgroundTime.
func awaitBackground(group int) []string {
	deadline := time.Now().Add(backgroundTime)
	for {
		programs := platform.GroupPrograms(group)
		if len(programs) == 0 || time.Now().After(deadline) {
			return programs
		}
		time.Sleep(groupPollInterval)
	}
}

// warnOfKilled names the programs of killed background processes, if there are any. Their arguments may be secret.
func (c Command) warnOfKilled(programs []string) {
	if len(programs) == 0 {
		return
	}
	warning := c.Mask.String(fmt.Sprintf("The %s left background processes, which were killed after %.0f seconds: %s. "+
		"If they do its work, end it with wait; otherwise stop them with kill.",
		c.Name, backgroundTime.Seconds(), wording.List(slices.Compact(slices.Sorted(slices.Values(programs))))))
	switch {
	case c.Warn != nil:
		c.Warn(warning)
	case c.Log != nil:
		_, _ = fmt.Fprintln(c.Log, WarningPrefix+warning) // a full log must not fail the command
	}
}

// A withheldError has the lines of a tool's output that its error must not quote; see excerpt.Builder.Withheld.
type withheldError struct {
	error
	output string
}

func (e withheldError) Unwrap() error { return e.error }

// WithheldOutput returns the commands and the suppressed output of the provisioners in the error of a Command, or "". The text may have
// secrets, so it serves only to match the user's retry rules.
func WithheldOutput(err error) string {
	withheld, _ := errors.AsType[withheldError](err)
	return withheld.output
}
