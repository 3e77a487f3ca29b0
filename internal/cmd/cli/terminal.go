package cli

import (
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// terminal returns the event sink of a command. It logs to standard error, and prints text reports, such as a plan, to standard
// output.
func (o *globalOptions) terminal(c *cobra.Command) *console.Terminal {
	t := o.newTerminal()
	t.Confirmed = flagIsSet(c, "yes")
	t.ThenConverges = flagIsSet(c, "converge")
	reports := printsReport(c) && !o.structured()
	if reports {
		t.ReportTo(o.io.Out, o.colour(o.io.Out))
		t.WrapAt(o.statusScreen().Width)
	}
	isBrief := o.isBrief(c, reports)
	if isBrief {
		t.BeBrief(o.describeCommand(c))
	}
	if o.live() && (isBrief || reports) {
		t.Watch(console.NewLive(o.io.Err, o.colour(o.io.Err), o.screen, time.Now))
	}
	return t
}

// newTerminal returns a sink that logs to standard error, with the user's verbosity.
func (o *globalOptions) newTerminal() *console.Terminal {
	t := console.NewTerminal(o.io.Err, o.colour(o.io.Err))
	t.Quiet = o.quiet
	t.Verbose = o.verbose
	return t
}

// colour reports whether output to a stream is coloured.
func (o *globalOptions) colour(w io.Writer) bool {
	isTerminal, isRegular := streamKind(w)
	return console.Colour(o.io.Getenv, isTerminal, isRegular)
}

// printsReport reports whether the command's result is a report, which belongs on standard output.
func printsReport(c *cobra.Command) bool {
	switch c.Name() {
	case "status", "plan", "verify":
		return true
	case "converge":
		return flagIsSet(c, "dry-run")
	case "rollback", "promote":
		return flagIsSet(c, "plan")
	}
	return false
}

// live reports whether to draw a live view on standard error. CI logs never get one.
func (o *globalOptions) live() bool {
	isTerminal, _ := streamKind(o.io.Err)
	kind := o.io.Getenv("TERM")
	canRedraw := isTerminal && kind != "" && kind != "dumb"
	defaultVerbosity := !o.quiet && !o.verbose
	return canRedraw && defaultVerbosity && o.io.Getenv("CI") == ""
}

// screen returns the size of the terminal on standard error, or 80 by 24 if it is unknown.
func (o *globalOptions) screen() (width, height int) {
	if f, ok := sanitize.Raw(o.io.Err).(*os.File); ok {
		if width, height, err := term.GetSize(int(f.Fd())); err == nil && width > 0 && height > 0 {
			return width, height
		}
	}
	return 80, 24
}

// streamKind reports whether a stream is a terminal or a regular file.
func streamKind(w io.Writer) (isTerminal, isRegular bool) {
	f, ok := sanitize.Raw(w).(*os.File)
	if !ok {
		return false, false
	}
	info, err := f.Stat()
	return term.IsTerminal(int(f.Fd())), err == nil && info.Mode().IsRegular()
}
