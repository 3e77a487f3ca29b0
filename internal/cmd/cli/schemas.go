package cli

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/schemas"
)

func newSchemas(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "schemas",
		Short: "Show or export the JSON Schemas of all documents",
		Long: `The schemas are built into gitopsctr, so editors and checks can use them
offline. Each schema's $id is the URL that generated documents refer to.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return syntaxError(c, "specify a subcommand: schemas show, or schemas export")
		},
	}
	c.AddCommand(newSchemasShow(o), newSchemasExport(o))
	return c
}

func newSchemasShow(o *globalOptions) *cobra.Command {
	return &cobra.Command{
		Use:   "show API [KIND[/PROFILE]] [PROFILE]",
		Short: "Print one schema, or list them all",
		Long: `Show prints the schema of a kind, or lists all schemas if no kind is given.
PROFILE is authored (the default), desired or receipt. Schemas under outputs/
describe the JSON output of commands.`,
		Example: `  gitopsctr schemas show
  gitopsctr schemas show gitopsctr.io/v1 Project
  gitopsctr schemas show unit.gitopsctr.io/v1 Terraform/receipt`,
		Args: cobra.MaximumNArgs(3),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return schemaNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			o.started = true
			text := strings.Join(schemaNames(), "\n") + "\n"
			if len(args) > 0 {
				data, err := schemaNamed(strings.Join(args, "/"))
				if err != nil {
					return err
				}
				text = string(data)
			}
			_, err := io.WriteString(o.io.Out, text)
			return err
		},
	}
}

// schemaNames lists the document schemas, then the output schemas.
func schemaNames() []string {
	names := schemas.Names()
	for _, output := range slices.Sorted(maps.Keys(schemas.Outputs())) {
		names = append(names, "outputs/"+output)
	}
	return names
}

// schemaNamed finds a schema by name. The profile defaults to authored.
func schemaNamed(name string) ([]byte, error) {
	if output, ok := strings.CutPrefix(name, "outputs/"); ok && schemas.Outputs()[output] != nil {
		return schemas.Outputs()[output], nil
	}
	for _, candidate := range []string{name, name + "/authored"} {
		if data, ok := schemas.Raw(candidate); ok {
			return data, nil
		}
	}
	hint := ""
	var known []string
	for _, schema := range schemaNames() {
		known = append(known, schema)
		if parts := strings.Split(schema, "/"); len(parts) > 3 { // also suggest the name without its profile
			known = append(known, strings.Join(parts[:3], "/"))
		}
	}
	if near := wording.Nearest(name, known); near != "" {
		hint = fmt.Sprintf("; did you mean %s?", near)
	}
	return nil, fmt.Errorf("there is no schema %s%s (gitopsctr schemas show lists them)", name, hint)
}

func newSchemasExport(o *globalOptions) *cobra.Command {
	var check, outputs bool
	c := &cobra.Command{
		Use:   "export DIR [--check]",
		Short: "Write all schemas to a directory",
		Long: `Export writes index.json and one file per schema to DIR, and removes obsolete
schemas. It refuses a directory that contains JSON files but no index.json.
--check writes nothing and exits with 1 if DIR is out of date.

Documents written by create and init name their schema, for editors such as VS
Code with the YAML extension.`,
		Example: `  gitopsctr schemas export .schemas
  gitopsctr schemas export .schemas --check
  gitopsctr schemas export output-schemas --outputs`,
		Args: exactly("DIR"),
		RunE: func(_ *cobra.Command, args []string) error {
			o.started = true
			dir, err := o.absolute(args[0])
			if err != nil {
				return err
			}
			catalog := schemaCatalog{dir, outputs}
			if check {
				return catalog.check()
			}
			if err := catalog.write(); err != nil {
				return err
			}
			_, err = fmt.Fprintln(o.io.Out, dir)
			return err
		},
	}
	c.Flags().BoolVar(&outputs, "outputs", false, "export the schemas of JSON output instead of documents")
	c.Flags().BoolVar(&check, "check", false, "write nothing; fail when DIR is not up to date")
	return c
}

// exactly returns a validator that requires one argument for each of the names.
func exactly(names ...string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != len(names) {
			return syntaxError(c, fmt.Sprintf("%s takes %s, got %q", c.CommandPath(), strings.Join(names, " "), args))
		}
		return nil
	}
}
