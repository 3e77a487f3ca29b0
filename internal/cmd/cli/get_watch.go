package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// watch polls until it is interrupted, and prints the result whenever it changes. A repeated error is printed once, and polling
// continues.
func (o *globalOptions) watch(c *cobra.Command, q inspect.Query, interval time.Duration) error {
	if interval <= 0 {
		return syntaxError(c, fmt.Sprintf("--watch must be more than 0, not %s", interval))
	}
	var last, lastError string
	var printed []report.Note
	for {
		text, notes, err := o.poll(c, q)
		if c.Context().Err() != nil {
			return nil
		}
		errorText := ""
		if err != nil {
			errorText = err.Error()
			if errorText != lastError {
				o.printFailure(err)
			}
		}
		lastError = errorText
		for _, note := range notes {
			if !slices.Contains(printed, note) {
				printed = append(printed, note)
				o.hints(c).Event(note)
			}
		}
		if text != "" && text != last {
			separator := ""
			if last != "" {
				separator = "\n"
			}
			out := o.io.Out
			if q.Output == inspect.JSON {
				out = sanitize.JSON(out)
			}
			if _, err := fmt.Fprint(out, separator+text); err != nil {
				return err
			}
			last = text
		}
		select {
		case <-c.Context().Done():
			return nil
		case <-time.After(interval):
		}
	}
}

// poll returns the output, notes and errors of one get.
func (o *globalOptions) poll(c *cobra.Command, q inspect.Query) (text string, notes []report.Note, err error) {
	var b bytes.Buffer
	err = o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
		q.Environment = chosenEnvironment(c, q)
		list, err := e.Inspect.Get(ctx, q)
		if err != nil {
			return err
		}
		q.SortRows(list)
		notes = list.Notes
		return errors.Join(append(list.Errors, q.Write(&b, list))...)
	})
	return b.String(), notes, err
}
