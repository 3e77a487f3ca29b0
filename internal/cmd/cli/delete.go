package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newDelete(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "delete",
		Short: "Mark a resource for deletion; converge then tears it down",
		Example: `  gitopsctr delete unit app -e dev
  gitopsctr converge --environment dev --yes`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return &engine.UsageError{Message: "delete what? Name a kind of resource: gitopsctr delete unit, stack or stacktemplate"}
		},
	}
	c.AddCommand(newDeleteUnit(o), newDeleteRoot(o, "stack", "Stack", "a Stack and the Units that it owns"),
		newDeleteRoot(o, "stacktemplate", "StackTemplate", "a StackTemplate; it goes when no Stack uses it any more"))
	return c
}

// newDeleteRoot is delete for the kinds that have no driver.
func newDeleteRoot(o *globalOptions, use, kind, what string) *cobra.Command {
	r := engine.DeleteRequest{Kind: kind}
	var yes bool
	c := &cobra.Command{
		Use:   use + " NAME [-e ENVIRONMENT] [--uid UID]",
		Short: "Mark " + what,
		Example: fmt.Sprintf(`  gitopsctr delete %s core -e dev
  gitopsctr converge --environment dev --yes`, use),
		Args:              oneName,
		ValidArgsFunction: o.completeName(use + "s"),
		RunE:              func(c *cobra.Command, args []string) error { return o.delete(c, args, &r, &yes) },
	}
	o.deleteFlags(c, &r, &yes)
	return c
}

func (o *globalOptions) deleteFlags(c *cobra.Command, r *engine.DeleteRequest, yes *bool) {
	targetFlags(c, &r.Target, true)
	f := c.Flags()
	f.StringVar(&r.Name, "name", "", "name of the resource, for scripts: the same as the argument")
	f.StringVar(&r.UID, "uid", "", "UID of the resource that is meant: a later one of its name is left alone (default: the one that there is)")
	f.BoolVar(&r.Cancel, "cancel", false, "cancel a deletion that has not finished")
	yesFlag(c, yes)
	f.BoolVar(&r.Dry, "dry", false, "check and tell, but publish nothing")
}

func (o *globalOptions) delete(c *cobra.Command, args []string, r *engine.DeleteRequest, yes *bool) error {
	if err := require(c, "environment"); err != nil {
		return err
	}
	switch {
	case len(args) == 1 && r.Name != "" && r.Name != args[0]:
		return mistake(c, fmt.Sprintf("the argument says %s and --name says %s: give one of them", args[0], r.Name))
	case len(args) == 1:
		r.Name = args[0]
	case r.Name == "":
		return mistake(c, c.CommandPath()+" needs the name of what is to be deleted")
	}
	var silence error
	if r.UID == "" && !r.Dry {
		silence = errNobody // a script says which one it means, or that it does not care
	}
	return o.run(c, o.consent(*yes, silence), func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) {
		outcome, err := e.Delete(ctx, *r)
		if err == nil {
			err = o.printRevision(outcome.Publication.Revision)
		}
		return outcome, err
	})
}

// oneName takes the name of one resource, or none when a flag has it.
func oneName(c *cobra.Command, args []string) error {
	if len(args) > 1 {
		return mistake(c, fmt.Sprintf("%s takes one name, got %d", c.CommandPath(), len(args)))
	}
	return nil
}

func newDeleteUnit(o *globalOptions) *cobra.Command {
	var r engine.DeleteRequest
	var yes bool
	c := &cobra.Command{
		Use:   "unit NAME [-e ENVIRONMENT] [--uid UID]",
		Short: "Mark a Unit for deletion on the desired ref",
		Long: `Delete unit marks a Unit on the desired ref; from then on its document is frozen. Converge and reconcile tear it down once no
other Unit reads from it, record that on the observed ref, and leave a tombstone in its place. Remove the authored document
as well: an apply that still has it is refused until the Unit is gone.

It tells what it is about to do and asks for it. A script gives --yes, or the UID of the Unit that it means: then another Unit that
has got the name since is left alone. gitopsctr get unit NAME -o yaml shows the UID.

A Unit whose driver does not tear down stays until people have removed what it made and say so with --torn-down-by-hand.

With --keep-resources the Unit goes at once and what it made stays: no driver runs. That is how a Unit is renamed whose Terraform
state the new name goes on with: let go of the old name, then converge with the document of the new one.`,
		Example: `  gitopsctr delete unit app -e dev
  gitopsctr delete unit web -e dev --torn-down-by-hand
  gitopsctr delete unit old -e dev --keep-resources`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE:              func(c *cobra.Command, args []string) error { return o.delete(c, args, &r, &yes) },
	}
	o.deleteFlags(c, &r, &yes)
	c.Flags().BoolVar(&r.TornDownByHand, "torn-down-by-hand", false,
		"the marked Unit's resources were removed by people: record that and finalize it")
	c.Flags().BoolVar(&r.KeepResources, "keep-resources", false,
		"take the Unit from the desired ref and leave everything that it made, for another Unit or for people")
	c.MarkFlagsMutuallyExclusive("torn-down-by-hand", "keep-resources", "cancel")
	return c
}
