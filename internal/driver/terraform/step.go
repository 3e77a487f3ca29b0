package terraform

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A step is one command of the tool.
type step struct {
	name string // the subcommand
	args []string
	// env overrides variables of the session.
	env []string
	// stdout captures standard output, which is then not logged.
	stdout io.Writer
	// quiet keeps the output out of the log. held delays it until its secrets are known.
	quiet, held bool
	// effects reports that the step changes more than the session's files.
	effects bool
	// progress receives the redacted output, line by line.
	progress io.Writer
	// ok lists the exit codes besides 0 that mean success.
	ok []int
}

// run runs one step and returns its exit code. After a failure, plan.txt in the report holds the tool's output.
func (s *session) run(ctx context.Context, st step) (int, error) {
	var output tailBuffer
	logs := []io.Writer{&output}
	switch {
	case st.held:
		logs = append(logs, s.held)
	case !st.quiet:
		logs = append(logs, s.unit.Log)
	}
	if st.progress != nil {
		logs = append(logs, st.progress)
	}
	c := s.command(st)
	c.Log = io.MultiWriter(logs...)
	before := s.leftovers()
	err := s.keepLeftovers(st, before, c.Run(ctx))
	if code, exited := driver.ExitCode(err); err == nil || exited && ctx.Err() == nil && slices.Contains(st.ok, code) {
		return code, nil
	}
	if st.held {
		s.learnState(ctx)
	}
	text := s.driver.options.Mask.String(output.String())
	if text == "" {
		text = c.Name + " failed without output\n"
	}
	if reportErr := s.reportFailure(text); reportErr != nil {
		return 0, errors.Join(err, reportErr)
	}
	return 0, s.explainLock(err, text)
}

func (s *session) command(st step) driver.Command {
	return driver.Command{
		Name: s.tool.Name + " " + st.name, Path: s.tool.Path, Args: append([]string{st.name}, st.args...),
		Dir: s.dir, Env: slices.Concat(s.env, st.env), Stdout: st.stdout,
		Mask: s.driver.options.Mask, Grace: s.driver.options.Timeouts.Grace, ReadOnly: !st.effects,
	}
}

// lockFlags sets the lock timeout of the commands that lock the state.
func (s *session) lockFlags() []string {
	if wait := s.driver.options.Timeouts.Lock; wait > 0 {
		return []string{"-lock-timeout=" + wait.Round(time.Second).String()}
	}
	return nil
}

// wrongProgram is the error for a program that succeeds without behaving like Terraform.
func (s *session) wrongProgram(step, detail string, err error) error {
	return &driver.Error{Op: s.tool.Name + " " + step, Detail: detail, Err: err,
		Fix: "see that it is terraform or tofu: --terraform, the input terraform or GITOPSCTR_TERRAFORM chose it, else PATH"}
}

// A tailBuffer keeps the last tailLimit bytes written to it.
type tailBuffer struct{ data []byte }

const tailLimit = 1 << 20

func (b *tailBuffer) Write(p []byte) (int, error) {
	b.data = append(b.data, p...)
	if len(b.data) > 2*tailLimit {
		b.data = append(b.data[:0], b.data[len(b.data)-tailLimit:]...)
	}
	return len(p), nil
}

func (b *tailBuffer) String() string { return string(b.data[max(0, len(b.data)-tailLimit):]) }
