package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

func newDelete(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "delete",
		Short: "Mark a resource for deletion by the next converge",
		Example: `  gitopsctr delete unit app -e dev
  gitopsctr converge -e dev --yes`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return &operation.UsageError{Message: "specify a kind to delete: gitopsctr delete unit, stack, stacktemplate or removed"}
		},
	}
	c.AddCommand(newDeleteUnit(o), newDeleteNamed(o, "stack", "Stack", "a Stack and its Units for deletion"),
		newDeleteNamed(o, "stacktemplate", "StackTemplate", "a StackTemplate for deletion once no Stack uses it"), newDeleteRemoved(o))
	return c
}

func newDeleteRemoved(o *globalOptions) *cobra.Command {
	r := deletion.Request{Removed: true}
	var yes bool
	c := &cobra.Command{
		Use:   "removed [-e ENVIRONMENT]",
		Short: "Mark all Units and Stacks whose documents were removed",
		Long: `Delete removed marks, in one commit, every Unit and Stack of the environment
that has no document at HEAD and belongs to no partition. The next converge
destroys them, consumers first. The plan of the pull request that removed the
documents counts as the review of their teardown.

It lists the Units and asks for confirmation. In a script, pass --yes. It
refuses a HEAD that does not contain the deployed commits.`,
		Example: `  gitopsctr delete removed -e dev --dry-run
  gitopsctr delete removed -e dev --yes`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return o.publishDeletion(c, &r, yes) },
	}
	o.bind(c, params.Delete, params.TargetFields(&r.Target).With(params.Fields{"dry": &r.Dry}))
	yesFlag(c, &yes)
	return c
}

// newDeleteNamed returns the subcommand that deletes one resource. kind is Stack or StackTemplate, or "" for a Unit.
func newDeleteNamed(o *globalOptions, use, kind, what string) *cobra.Command {
	r := deletion.Request{Kind: kind}
	var yes bool
	c := &cobra.Command{
		Use:   use + " NAME [-e ENVIRONMENT] [--uid UID]",
		Short: "Mark " + what,
		Example: fmt.Sprintf(`  gitopsctr delete %s core -e dev
  gitopsctr converge -e dev --yes`, use),
		Args:              oneName,
		ValidArgsFunction: o.completeName(use + "s"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := takeName(c, args, &r.Name, "the resource to delete"); err != nil {
				return err
			}
			return o.publishDeletion(c, &r, yes)
		},
	}
	fields := params.DeleteFields(&r)
	if kind == "StackTemplate" {
		delete(fields, "keep-resources")
	}
	if !r.OfUnit() {
		delete(fields, "torn-down-by-hand")
	}
	o.bind(c, params.Delete, fields)
	yesFlag(c, &yes)
	return c
}

// publishDeletion asks for confirmation and publishes the deletion mark.
func (o *globalOptions) publishDeletion(c *cobra.Command, r *deletion.Request, yes bool) error {
	var unattended error
	if r.UID == "" && !r.Dry {
		unattended = errNoTerminal // a script must pass --uid or --yes
	}
	return o.publish(c, o.prompt(yes, unattended), func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		return e.Delete(ctx, *r)
	})
}

// oneName accepts at most one argument.
func oneName(c *cobra.Command, args []string) error {
	if len(args) > 1 {
		return usageError(c, fmt.Sprintf("%s takes one name, got %d", c.CommandPath(), len(args)))
	}
	return nil
}

// takeName copies the command's argument into name, which holds the value of --name. It fails if they differ or both are missing.
// subject describes the named resource in the error.
func takeName(c *cobra.Command, args []string, name *string, subject string) error {
	if len(args) == 1 {
		if *name != "" && *name != args[0] {
			return usageError(c, fmt.Sprintf("the argument says %s and --name says %s: give one of them", args[0], *name))
		}
		*name = args[0]
	}
	if *name == "" {
		return usageError(c, c.CommandPath()+" needs the name of "+subject)
	}
	return nil
}

func newDeleteUnit(o *globalOptions) *cobra.Command {
	c := newDeleteNamed(o, "unit", "", "a Unit for deletion")
	c.Long = `Delete unit marks a Unit on the desired branch and freezes its document.
Converge or reconcile destroys its resources once no other Unit depends on it,
and leaves a tombstone. Remove the Unit's file too: applying it is refused until
the deletion finishes.

Helm releases, manifests and sites follow their deletionPolicy, and stay by
default. The command says so if the resources will stay.

The command asks for confirmation. In a script, pass --yes, or --uid to protect
a newer Unit of the same name. "gitopsctr get unit NAME -o yaml" shows the UID.

If the driver does not destroy resources, remove them manually and run the
command again with --torn-down-by-hand.

--keep-resources removes the Unit immediately without running its driver.`
	c.Example = `  gitopsctr delete unit app -e dev
  gitopsctr delete unit web -e dev --torn-down-by-hand
  gitopsctr delete unit old -e dev --keep-resources`
	return c
}
