package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// environmentVariable is the default of --environment.
const environmentVariable = "GITOPSCTR_ENVIRONMENT"

// defaultEnvironment sets --environment from GITOPSCTR_ENVIRONMENT if the flag was omitted.
func (o *globalOptions) defaultEnvironment(c *cobra.Command) error {
	f := c.Flags().Lookup("environment")
	all := c.Flags().Lookup("all-environments")
	if f == nil || f.Value.Type() != "string" {
		return nil
	}
	given := f.Changed || (all != nil && all.Changed)
	if given || f.Name == "to-environment" { // in promote the flag names the target, but the variable usually names the source
		return nil
	}
	if name := o.io.Getenv(environmentVariable); name != "" {
		return f.Value.Set(name)
	}
	return nil
}

// needsEnvironment is the annotation key that marks a command as requiring an environment.
const needsEnvironment = "needs-environment"

// requireEnvironment only marks a command, because onlyEnvironment may infer the value once the engine is open.
func requireEnvironment(c *cobra.Command) { annotate(c, needsEnvironment, "yes") }

// onlyEnvironment selects the project's only environment if the command requires one and none is set.
func onlyEnvironment(c *cobra.Command, e *engine.Engine) error {
	f := c.Flags().Lookup("environment")
	if f == nil || c.Annotations[needsEnvironment] == "" || f.Value.String() != "" {
		return nil
	}
	names, err := e.Checkout.EnvironmentNames()
	if err != nil {
		return err
	}
	if len(names) == 1 {
		return f.Value.Set(names[0])
	}
	how := "specify an environment: --environment NAME"
	if c.Flags().Lookup("all-environments") != nil {
		how += ", or --all-environments"
	}
	if len(names) == 0 {
		if gone := e.Checkout.AbandonedEnvironments(c.Context()); len(gone) > 0 {
			return errors.Join(gone...)
		}
		return usageError(c, "there is no environment yet; create one: gitopsctr create environment NAME")
	}
	return usageError(c, how+"; there are "+wording.Some(names, 10))
}
