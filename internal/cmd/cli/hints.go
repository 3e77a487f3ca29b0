package cli

import (
	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

// proseWidth returns the width at which hints and errors wrap, or 0 if standard error is a log.
func (o *globalOptions) proseWidth() (width int) {
	if o.live() {
		width, _ = o.screen()
	}
	return width
}

// hints returns the sink for the notes and warnings of a command that starts no run.
func (o *globalOptions) hints(c *cobra.Command) *console.Terminal {
	t := o.terminal(c)
	if o.live() {
		t.BeBrief(console.Brief{Width: o.proseWidth()})
	}
	return t
}
