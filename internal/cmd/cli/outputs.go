package cli

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// printRevision prints a revision on standard output. It prints nothing if the revision is empty or the output is JSON or YAML.
func (o *globalOptions) printRevision(revision string) error {
	if revision == "" || o.structured() {
		return nil
	}
	_, err := fmt.Fprintln(o.io.Out, revision)
	return ignoreClosedPipe(err)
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

// writeOutputs appends step outputs to the file in GITHUB_OUTPUT, if any.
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
		return outcome, o.printRevision(resultingRevision(outcome))
	})
}

// resultingRevision returns the commit that an operation published or proposed, or "". If a converge has deployed it, that is the last
// commit of the converge: the earlier ones have waiting consumers, so history does not list them and a rollback refuses them.
func resultingRevision(outcome operation.Outcome) string {
	published := outcome.Publication
	deployed := outcome.Run.Operation == report.OpConverge && published.Revision != ""
	if deployed {
		return outcome.Run.DesiredRevision
	}
	return published.Revision
}

// printValue prints a redacted value as JSON or YAML.
func (o *globalOptions) printValue(value any, redact func(string) string) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	data = []byte(redact(string(data)))
	if o.output == "yaml" {
		if data, err = yaml.JSONToYAML(data); err != nil {
			return fmt.Errorf("write the output: %w", err)
		}
		_, err = o.io.Out.Write(data)
		return err
	}
	_, err = sanitize.JSON(o.io.Out).Write(append(data, '\n'))
	return err
}
