package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newResolveDesired(o *globalOptions) *cobra.Command {
	var t environment.Target
	var revision string
	c := &cobra.Command{
		Use:   "resolve-desired (--desired-ref R | --environment E) [--desired-revision X]",
		Short: "Print the full commit of a desired ref",
		Example: `  gitopsctr resolve-desired -e dev
  gitopsctr resolve-desired -e dev --desired-revision 1f2e3d4c5b6a`,
		RunE: func(c *cobra.Command, _ []string) error {
			if t.Environment == "" && t.DesiredRef == "" {
				return &operation.UsageError{Message: fmt.Sprintf("%s needs --desired-ref or --environment", c.CommandPath())}
			}
			if t.ObservedRef != "" {
				return syntaxError(c, "--observed-ref has no meaning here: only the desired ref is read")
			}
			return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				outcome, err := e.ResolveDesired(ctx, t, revision)
				if err != nil {
					return outcome, err
				}
				return outcome, o.printRevision(outcome.Revision)
			})
		},
	}
	targetFlags(c, &t)
	c.Flags().StringVar(&revision, "desired-revision", "", "commit in the ref's history (default: its head)")
	return c
}
