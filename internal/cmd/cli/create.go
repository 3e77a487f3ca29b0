package cli

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

func newCreate(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "create",
		Short: "Write a new document into the working tree",
		Long: `Create writes a commented document to its directory in the project and prints
the path. The document names its schema, for editor completion. Nothing is
committed.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return syntaxError(c, "specify a kind to create: project, environment, unit, stack, stacktemplate or workflow")
		},
	}
	c.AddCommand(newCreateProject(o), newCreateEnvironment(o), newCreateUnit(o), newCreateStack(o), newCreateStackTemplate(o),
		newCreateWorkflow(o))
	return c
}

// nameArgument makes a create command take the name of its document as an argument, or with --name.
func nameArgument(c *cobra.Command, name *string, kind string) {
	c.Flags().StringVar(name, "name", "", "name of the "+kind+", instead of the argument")
	c.ValidArgsFunction = cobra.NoFileCompletions
	c.Args = oneName
	c.PreRunE = func(c *cobra.Command, args []string) error { return takeName(c, args, name, "the "+kind+" to create") }
}

// createFlags adds the flags of all create commands. replace names the flag that allows overwriting.
func createFlags(c *cobra.Command, r *setup.CreateRequest, replace string) {
	c.Flags().BoolVar(&r.Replace, replace, false, "overwrite an existing document")
	c.Flags().BoolVar(&r.Dry, "dry-run", false, "print the document and write nothing")
}

// create writes the request's document and prints its path. A dry run prints the document instead.
func (o *globalOptions) create(c *cobra.Command, r setup.CreateRequest) error {
	o.offline = true // it reads no ref
	return o.withEngine(c, func(_ context.Context, e *engine.Engine) error {
		if f := c.Flags().Lookup("environment"); f != nil {
			r.Environment = f.Value.String()
		}
		switch d := r.Document.(type) {
		case scaffold.Unit:
			d.Environment = r.Environment
			r.Document = d
		case scaffold.Stack:
			d.Environment = r.Environment
			r.Document = d
		}
		file, err := e.Setup.Create(c.Context(), r)
		if err != nil {
			return err
		}
		o.printNotes(file.Notes)
		return o.printCreated(file.Path, file.Data, r.Dry)
	})
}

// printCreated prints the path of a new file, or its text in a dry run.
func (o *globalOptions) printCreated(file string, data []byte, dry bool) (err error) {
	if dry {
		_, err = o.io.Out.Write(data)
	} else {
		_, err = fmt.Fprintln(o.io.Out, file)
	}
	return err
}

func newCreateProject(o *globalOptions) *cobra.Command {
	var r setup.CreateRequest
	var d scaffold.Project
	c := &cobra.Command{
		Use:     "project NAME",
		Short:   "Write gitopsctr.yaml, the configuration of a repository",
		Example: `  gitopsctr create project shop`,
		RunE: func(c *cobra.Command, _ []string) error {
			r.Document = d
			return o.create(c, r)
		},
	}
	f := c.Flags()
	nameArgument(c, &d.Name, "project")
	f.StringVar(&d.WriteFormat, "write-format", "yaml", "format of the documents that are written: yaml or json")
	f.StringVar(&d.EnvironmentsPath, "environments-path", "", "directory of the environments (default: deployment/environments)")
	f.StringVar(&d.Desired, "desired-ref-template", "", "branch of the desired state, with {environment}")
	f.StringVar(&d.Observed, "observed-ref-template", "", "branch of the observed state, with {environment}")
	f.StringVar(&d.Candidate, "candidate-ref-template", "", "branch of changes under review, with {environment} and {id}")
	createFlags(c, &r, "force")
	return c
}

func newCreateEnvironment(o *globalOptions) *cobra.Command {
	var r setup.CreateRequest
	var d scaffold.Environment
	c := &cobra.Command{
		Use:     "environment NAME",
		Short:   "Write the document of a new environment",
		Example: `  gitopsctr create environment prod --promote-from dev`,
		RunE: func(c *cobra.Command, _ []string) error {
			r.Document = d
			return o.create(c, r)
		},
	}
	f := c.Flags()
	nameArgument(c, &d.Name, "environment")
	f.StringVar(&d.ChangeGate, "change-gate", "none", "change gate: none or pullRequest")
	f.StringSliceVar(&d.PromoteFrom, "promote-from", nil, "deploy only what this `environment` has run (repeatable)")
	createFlags(c, &r, "force")
	return c
}

func newCreateStackTemplate(o *globalOptions) *cobra.Command {
	var r setup.CreateRequest
	var d scaffold.StackTemplate
	var file string
	c := &cobra.Command{
		Use:   "stacktemplate NAME [--file FILE]",
		Short: "Write a StackTemplate from an example or a file",
		Example: `  gitopsctr create stacktemplate service
  gitopsctr create stacktemplate service --file service.yaml --or-update`,
		RunE: func(c *cobra.Command, _ []string) error {
			if file != "" {
				o.started = true
				name, err := o.absolute(file)
				if err != nil {
					return err
				}
				if d.Text, err = os.ReadFile(name); err != nil {
					return err
				}
			}
			r.Document = d
			return o.create(c, r)
		},
	}
	f := c.Flags()
	nameArgument(c, &d.Name, "template")
	f.StringVar(&file, "file", "", "file to read the template from (default: an example)")
	createFlags(c, &r, "or-update")
	return c
}
