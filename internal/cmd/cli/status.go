package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

func newStatus(o *globalOptions) *cobra.Command {
	var r engine.StatusRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "status [--environment E]",
		Short: "Show each Unit's state and the next step",
		Long: `Status shows the state of each Unit, and below it the reason for a failure, a
lock or a hold. It also lists the changes that are pushed and not deployed. NEXT
names the command to run next.

Without --environment it shows what each service runs in each environment, and
the merged changes that are not live yet, with their next steps. Flags such as
--exit-code and --unit select the only environment if there is just one.

Unit states affect the exit code only with --exit-code.`,
		Example: `  gitopsctr status
  gitopsctr status -e dev --unit app --verbose
  gitopsctr status -e dev --exit-code || echo "dev is not settled"`,
		RunE: func(c *cobra.Command, _ []string) error {
			r.Verbose = o.verbose
			if r.Environment == "" {
				flag := slices.IndexFunc(singleEnvironmentFlags, c.Flags().Changed)
				if flag < 0 {
					return o.statusOfAll(c)
				}
				var err error
				if r.Environment, err = o.soleEnvironment(c, singleEnvironmentFlags[flag]); err != nil {
					return err
				}
			}
			settled := true
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				if err := e.Services.ForStatus(ctx, &r, o.services); err != nil {
					return operation.Outcome{}, err
				}
				e.Inspect.OmitNames = !o.isBrief(c, true)
				outcome, err := e.Status(ctx, r)
				settled = !slices.ContainsFunc(outcome.Run.Units,
					func(u report.UnitResult) bool { return u.State == report.Ready || u.State == report.Wait })
				return outcome, err
			})
			if err != nil {
				return err
			}
			if exitCode && !settled {
				return &exitError{ExitDifferent}
			}
			return nil
		},
	}
	f := c.Flags()
	o.bind(c, params.Status, params.StatusFields(&r))
	c.Flag("unit").Usage = "only this Unit (repeatable)"
	c.Flag("environment").Usage = "name of the environment (default: a table of all)"
	f.BoolVar(&exitCode, "exit-code", false, fmt.Sprintf("exit with %d if a Unit is ready or waiting", ExitDifferent))
	f.BoolVar(&r.Strict, "strict", false, "also validate both branches against the JSON Schemas")
	o.offlineFlag(c)
	return c
}

// singleEnvironmentFlags are the flags of status that do not apply to the table of all environments.
var singleEnvironmentFlags = []string{"service", "unit", "stack", "desired-ref", "desired-revision", "observed-ref", "exit-code", "strict"}

// soleEnvironment returns the project's only environment. If there are none or several, the error says that flag needs --environment.
// It is not a usage error, because the same command is valid in another project.
func (o *globalOptions) soleEnvironment(c *cobra.Command, flag string) (name string, err error) {
	err = o.withEngine(c, func(_ context.Context, e *engine.Engine) error {
		names, err := e.Checkout.EnvironmentNames()
		if err != nil {
			return err
		}
		if len(names) != 1 {
			return fmt.Errorf("--%s needs --environment: the project has %d environments", flag, len(names))
		}
		name = names[0]
		return nil
	})
	return name, err
}

// statusOfAll prints the table of all environments.
func (o *globalOptions) statusOfAll(c *cobra.Command) error {
	q := inspect.Query{Selector: "environments", Output: inspect.Table, Overview: true, Screen: o.statusScreen()}
	switch strings.ToLower(o.output) {
	case "json":
		q.Output = inspect.JSON
	case "yaml":
		q.Output = inspect.YAML
	}
	return o.get(c, q)
}

// statusScreen describes standard output. Only a terminal has a width, and gets the brief form.
func (o *globalOptions) statusScreen() console.Screen {
	screen := console.Screen{Colour: o.colour(o.io.Out)}
	if isTerminal, _ := streamKind(o.io.Out); isTerminal {
		screen.Width, _ = o.screen()
		screen.Brief = o.live()
	}
	return screen
}
