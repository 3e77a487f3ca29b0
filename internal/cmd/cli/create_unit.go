package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/application"
)

func newCreateUnit(o *globalOptions) *cobra.Command {
	var r setup.CreateRequest
	var d scaffold.Unit
	var kindName string
	c := &cobra.Command{
		Use:   "unit NAME [-e ENVIRONMENT] --kind KIND",
		Short: "Write the document of a new Unit",
		Long: `Create unit writes a Unit for the files at --source-path.

An image gets the build context that its Dockerfile needs. If the environment
takes proven promotions and its source has an image Unit of the same name, the
new Unit copies that image instead.

A chart gets the environment's values file, such as values-prod.yaml, from its
own directory, from beside it or from a directory of environments. --image sets
its value "image", or another one such as worker.image, to the image of a Unit,
in the form that the values files have.

A kustomization or a directory of manifests, with --kind KubernetesManifests, is
applied directly. --image replaces the image that its manifests call VALUE.

--registry, --kube-context and --namespace have the same form as for init.
Without them the Unit has placeholders, which validate reports. A namespace that
the manifests name is kept.`,
		Example: `  gitopsctr create unit network -e dev --kind Terraform --source-path infrastructure/network`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "kind"); err != nil {
				return err
			}
			kind, ok := scaffold.KindOf(kindName)
			if !ok {
				o.started = true
				return unknownKind(kindName)
			}
			d.Kind = kind
			r.Document = d
			return o.create(c, r)
		},
	}
	f := c.Flags()
	addFlags(c, params.Fields{"environment": &d.Environment})
	nameArgument(c, &d.Name, "Unit")
	f.StringVar(&kindName, "kind", "", "kind of the Unit: "+strings.Join(resource.UnitKinds(), ", ")+" (required)")
	f.StringVar(&kindName, "driver", "", "same as --kind")
	c.MarkFlagsMutuallyExclusive("kind", "driver")
	f.StringVar(&d.SourcePath, "source-path", ".", "directory of the Unit's files, or a Dockerfile")
	f.StringArrayVar(&r.Images, "image", nil, "`[VALUE=]UNIT` whose image the chart or the manifests run (repeatable)")
	applicationFlags(c, &r.Answers)
	createFlags(c, &r, "force")
	for _, flag := range []string{"kind", "driver"} {
		_ = c.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(resource.UnitKinds(), cobra.ShellCompDirectiveNoFileComp)) // it exists
	}
	return c
}

// applicationFlags adds the answer flags that init and create unit share.
func applicationFlags(c *cobra.Command, answers *application.Answers) {
	f := c.Flags()
	f.StringArrayVar(&answers.Registries, "registry", nil, "`prefix` of the images' repositories, such as ghcr.io/acme")
	f.StringArrayVar(&answers.KubeContexts, "kube-context", nil, "`name` of the kubeconfig context for charts and manifests")
	f.StringArrayVar(&answers.Namespaces, "namespace", nil, "`name` of the namespace for charts, and for manifests that name none")
}

func unknownKind(name string) error {
	if advice := resource.ToolAdvice(name); advice != "" {
		return fmt.Errorf("no Unit kind %q; %s", name, advice)
	}
	hint := ""
	if near := wording.Nearest(name, resource.UnitKinds()); near != "" {
		hint = fmt.Sprintf(", did you mean %s?", near)
	}
	return fmt.Errorf("no Unit kind %q%s; one of %s", name, hint, strings.Join(resource.UnitKinds(), ", "))
}

func newCreateStack(o *globalOptions) *cobra.Command {
	var r setup.CreateRequest
	var d scaffold.Stack
	var units, parameters string
	c := &cobra.Command{
		Use:   "stack NAME [-e ENVIRONMENT] --template TEMPLATE",
		Short: "Write the document of a new Stack",
		Example: `  gitopsctr create stack shop -e dev --template service
  gitopsctr create stack blog -e dev --template service --parameters '{"size": "large"}'`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "template"); err != nil {
				return err
			}
			o.started = true
			var err error
			if c.Flags().Changed("units") {
				if d.Units, err = unitList(units); err != nil {
					return err
				}
			}
			if parameters != "" {
				if d.Parameters, err = document.Decode("parameters.json", []byte(parameters)); err != nil {
					return fmt.Errorf("--parameters: %w", err)
				}
			}
			r.Document = d
			return o.create(c, r)
		},
	}
	f := c.Flags()
	addFlags(c, params.Fields{"environment": &d.Environment})
	nameArgument(c, &d.Name, "Stack")
	f.StringVar(&d.Template, "template", "", "name of its StackTemplate, which need not exist yet (required)")
	f.StringVar(&units, "units", "", "comma-separated Units to include from the template (default: all)")
	f.StringVar(&parameters, "parameters", "", "values of the template's parameters, as a JSON object")
	createFlags(c, &r, "or-update")
	return c
}

// unitList parses a non-empty, comma-separated list of distinct names.
func unitList(text string) ([]string, error) {
	var out []string
	for name := range strings.SplitSeq(text, ",") {
		name = strings.TrimSpace(name)
		switch {
		case name == "":
		case slices.Contains(out, name):
			return nil, fmt.Errorf("--units names %s twice", name)
		default:
			out = append(out, name)
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("--units names no Unit; leave it out for all Units of the template")
	}
	return out, nil
}
