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

// A consent asks on the terminal for what a command is about to do, which the log above the question tells.
type consent struct {
	io *IO
	// silence is the answer without a terminal: nil for commands whose arguments name exactly what they change.
	silence error
	lines   *bufio.Reader
}

// errDeclined is the answer "no".
var errDeclined = errors.New("not approved; answer y, or run again with --yes")

// errNobody is the answer where there is no terminal.
var errNobody = errors.New("not approved: standard input is not a terminal; review the changes above and run again with --yes")

// yesFlag adds --yes to a command that asks.
func yesFlag(c *cobra.Command, yes *bool) {
	c.Flags().BoolVarP(yes, "yes", "y", false, "skip the confirmation prompt")
}

// consent returns what asks before anything moves, nil when the answer was given by --yes.
func (o *globalOptions) consent(yes bool, silence error) *consent {
	if yes {
		return nil
	}
	return &consent{io: o.io, silence: silence, lines: bufio.NewReader(o.io.In)}
}

// ask asks for an intent. Only y or yes is a yes; the end of input is a no.
func (c *consent) ask(ctx context.Context, intent report.Intent) error {
	in, ok := c.io.In.(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		return c.silence
	}
	question := "    APPROVE  " + intent.Question() + " [y/N] "
	screen := c.io.Err
	if onTerminal, _ := streamKind(c.io.Err); !onTerminal {
		// The log goes elsewhere: the question is shown where the answer is typed, and is in the log as well.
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
		if text == "" || c.io.Err != screen { // an answer that was not typed on the line of the question leaves it open
			_, _ = fmt.Fprintln(c.io.Err)
		}
		if text != "y" && text != "yes" {
			return errDeclined
		}
		return nil
	}
}
