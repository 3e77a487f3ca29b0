package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

// printRevision prints a revision on standard output. It prints nothing if the revision is empty or the output is JSON or YAML.
func (o *globalOptions) printRevision(revision string) error {
	if revision == "" || o.structured() {
		return nil
	}
	if _, err := fmt.Fprintln(o.io.Out, revision); err != nil && !readerGone(err) {
		return err
	}
	return nil
}

// runForRevision runs an operation and prints the revision that it returns.
func (o *globalOptions) runForRevision(c *cobra.Command, work func(ctx context.Context, e *engine.Engine) (string, error)) error {
	return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		revision, err := work(ctx, e)
		if err != nil {
			return operation.Outcome{}, err
		}
		return operation.Outcome{}, o.printRevision(revision)
	})
}

// writeOutputs appends step outputs to the file in GITHUB_OUTPUT, if any (docs/spec/reconcile.md, section 3.3).
func (o *globalOptions) writeOutputs(out operation.Outcome) error {
	outputs := out.Published()
	add := func(name, value string) { outputs = append(outputs, stepfile.Output{Name: name, Value: value}) }
	if out.Revision != "" {
		add("active", "true")
		add("desired_revision", out.Revision)
	}
	if out.Reconciled != nil {
		add("reconciled", fmt.Sprint(*out.Reconciled))
	}
	return stepfile.Step{Getenv: o.io.Getenv}.Outputs(outputs)
}

// publish runs an operation and prints the revision that it published or proposed.
func (o *globalOptions) publish(c *cobra.Command, ask *prompt, op func(context.Context, *engine.Engine) (operation.Outcome, error)) error {
	return o.run(c, ask, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		outcome, err := op(ctx, e)
		if err != nil {
			return outcome, err
		}
		return outcome, o.printRevision(outcome.Publication.Revision)
	})
}
