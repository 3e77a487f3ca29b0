package cli

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newDescribe(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "describe",
		Short: "Show the details of one resource",
		Args:  noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return usageError(c, "specify a resource: gitopsctr describe unit NAME")
		},
	}
	c.AddCommand(newDescribeUnit(o))
	return c
}

func newDescribeUnit(o *globalOptions) *cobra.Command {
	var t environment.Target
	c := &cobra.Command{
		Use:   "unit NAME [-e ENVIRONMENT]",
		Short: "Show a Unit's state, dependencies, history and Receipt",
		Example: `  gitopsctr describe unit app
  gitopsctr describe unit shop/web -e prod`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usageError(c, c.CommandPath()+" needs the name of a Unit")
			}
			requireEnvironment(c)
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				e.Inspect.OmitNames = true
				d, err := e.Inspect.Describe(ctx, t, args[0])
				if err != nil {
					return err
				}
				switch o.output {
				case "json":
					_, err = sanitize.JSON(o.io.Out).Write([]byte(e.Masker.String(string(document.InspectionJSON(d.Node())))))
				case "yaml":
					_, err = io.WriteString(o.io.Out, e.Masker.String(string(document.InspectionYAML(d.Node()))))
				default:
					_, err = io.WriteString(o.io.Out, e.Masker.String(d.Text(time.Now())))
				}
				return err
			})
		},
	}
	targetFlags(c, &t)
	o.offlineFlag(c)
	return c
}
