package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A prompt asks for confirmation on the terminal.
type prompt struct {
	io *IO
	// unattended is the error to return if there is no terminal to ask on. If it is nil, the command then proceeds without asking, as it
	// may when its arguments already name the exact change.
	unattended error
	// onlyPlans is set if the command asks its own question, so that the engine asks only about plans that the user has not seen.
	onlyPlans bool
	lines     *bufio.Reader
	// log receives the events of the command.
	log report.Sink
}

var errDeclined = errors.New("not approved")

var errNoTerminal = errors.New("not approved: standard input is not a terminal; review the changes above and run again with --yes")

func yesFlag(c *cobra.Command, yes *bool) {
	c.Flags().BoolVarP(yes, "yes", "y", false, "skip the confirmation prompt")
}

// convergeFlag adds --converge to a command that otherwise only publishes.
func convergeFlag(c *cobra.Command, converge *bool, usage string) {
	c.Flags().BoolVar(converge, "converge", false, usage)
	c.MarkFlagsMutuallyExclusive("converge", "plan")
	c.MarkFlagsMutuallyExclusive("converge", "dry-run")
	c.Flag("approve").Usage = "with --converge, apply the blocked plan with this approval code (repeatable)"
}

// checkApprovals refuses approval codes in a command that deploys nothing.
func (o *globalOptions) checkApprovals(c *cobra.Command, converge bool) error {
	if len(o.review.Approvals) > 0 && !converge {
		return usageError(c, "--approve requires --converge")
	}
	return nil
}

// prompt returns the confirmation prompt, or nil with --yes.
func (o *globalOptions) prompt(yes bool, unattended error) *prompt {
	if yes {
		return nil
	}
	return &prompt{io: o.io, unattended: unattended, lines: bufio.NewReader(o.io.In)}
}

// hasTerminal reports whether the user can answer.
func (c *prompt) hasTerminal() bool {
	in, ok := c.io.In.(*os.File)
	return ok && term.IsTerminal(int(in.Fd()))
}

// ask confirms a preview.
func (c *prompt) ask(ctx context.Context, preview report.Preview) error {
	return c.confirm(ctx, preview.Question())
}

// confirm asks a question and returns nil if the user answers y or yes. A nil prompt approves without asking.
func (c *prompt) confirm(ctx context.Context, question string) error {
	if c == nil {
		return nil
	}
	if !c.hasTerminal() {
		return c.unattended
	}
	question = "    APPROVE  " + question + " [y/N] "
	screen := c.io.Err
	if onTerminal, _ := streamKind(c.io.Err); !onTerminal {
		// The log is redirected, so also show the question on the terminal.
		if tty, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
			defer func() { _ = tty.Close() }()
			screen = io.MultiWriter(c.io.Err, tty)
		}
	}
	if _, err := fmt.Fprint(screen, question); err != nil {
		return fmt.Errorf("ask for approval: %w", err)
	}
	answer := make(chan string, 1)
	go func() {
		line, _ := c.lines.ReadString('\n') // the end of input is a no
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		_, _ = fmt.Fprintln(screen)
		return ctx.Err()
	case text := <-answer:
		if text == "" || c.io.Err != screen { // end the question's line
			_, _ = fmt.Fprintln(c.io.Err)
		}
		if text != "y" && text != "yes" {
			c.log.Event(report.Declined{})
			return errDeclined
		}
		return nil
	}
}
