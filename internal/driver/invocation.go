package driver

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os/exec"
)

// An Invocation is an operator's command line and streams.
type Invocation struct {
	Args           []string
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	// Verbatim is Stdout without the escaping of workflow commands, for a value that a script reads. It may be nil.
	Verbatim io.Writer
	// Interactive reports that Stdin is a terminal.
	Interactive bool
	// Terminal reports that an operator reads the output on a terminal. It is then not redacted, so that prompts work.
	Terminal bool
	// RawStdout exempts standard output from redaction.
	RawStdout bool
}

// Invoke runs the command on the streams of in.
func (c Command) Invoke(ctx context.Context, in Invocation) error {
	stdout, stderr := NewLines(in.Stdout, c.Mask), NewLines(in.Stderr, c.Mask)
	c.Stdin = in.Stdin
	c.Stdout = stdout
	c.Log = stderr
	if in.Terminal || in.RawStdout {
		c.Stdout = in.Stdout
	}
	if in.Terminal {
		c.Log = in.Stderr
	}
	run := c.Run
	if in.Interactive {
		run = c.runInForeground
	}
	return errors.Join(run(ctx), stdout.Close(), stderr.Close())
}

// runInForeground keeps the tool in our process group, because only that group may read the terminal.
func (c Command) runInForeground(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, c.Path, c.Args...)
	cmd.Dir = c.Dir
	cmd.Env = c.environment()
	cmd.ExtraFiles = inheritedFiles(ctx)
	cmd.Stdin = c.Stdin
	cmd.Stdout = c.Stdout
	cmd.Stderr = c.Log
	// The terminal delivers Ctrl-C to the tool, and a second signal would make it abandon its state.
	cmd.Cancel = nil
	cmd.WaitDelay = cmp.Or(c.Grace, DefaultGrace)
	if err := cmd.Start(); err != nil {
		return c.startError(err)
	}
	if err := cmd.Wait(); err != nil {
		return &Error{Op: c.Name, Err: err, EffectUnknown: !c.ReadOnly && cmd.ProcessState.ExitCode() < 0}
	}
	return nil
}
