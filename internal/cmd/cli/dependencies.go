package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

func newDependencies(o *globalOptions) *cobra.Command {
	var r inspect.DependenciesRequest
	var from, output string
	var list, json bool
	outputs := []string{"tree", "list", "json", "yaml", "mermaid", "dot"}
	c := &cobra.Command{
		Use:   "dependencies --environment E [--unit U]...",
		Short: "Show the dependency graph of Units",
		Long: `Dependencies follows fromReceipt, fromArtifact and dependsOn from the given
Units, or from all, to their producers. It reads a source commit, or with --from
the working tree or the desired branch.`,
		Example: `  gitopsctr dependencies -e dev
  gitopsctr dependencies -e dev --unit app
  gitopsctr dependencies -e dev --unit app --list --depth 1
  gitopsctr dependencies -e dev --unit shop/web --from desired -o mermaid`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			switch {
			case list:
				output = "list"
			case json:
				output = "json"
			case !slices.Contains(outputs, output):
				return syntaxError(c, fmt.Sprintf("--output must be one of %s, not %q", strings.Join(outputs, ", "), output))
			}
			if !slices.Contains(inspect.DependencySources(), from) {
				return syntaxError(c, fmt.Sprintf("--from must be one of %s, not %q", strings.Join(inspect.DependencySources(), ", "), from))
			}
			r.From = inspect.DependencySource(from)
			if c.Flags().Changed("source-revision") && r.From != inspect.FromSource {
				return syntaxError(c, fmt.Sprintf("--source-revision belongs to --from %s, not to --from %s", inspect.FromSource, from))
			}
			o.offline = o.offline || r.From != inspect.FromDesired // no ref is read
			if !c.Flags().Changed("depth") {
				r.Depth = graph.All
			} else if r.Depth < 0 {
				o.started = true
				return fmt.Errorf("--depth must be 0 or more, not %d", r.Depth)
			}
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				if err := e.Services.ForDependencies(ctx, &r, o.services); err != nil {
					return err
				}
				d, err := e.Inspect.Dependencies(ctx, r)
				if err != nil {
					return err
				}
				return o.printDependencies(d, output)
			})
		},
	}
	f := c.Flags()
	addFlags(c, params.Fields{"environment": &r.Environment})
	f.StringArrayVar(&r.Units, "unit", nil, "Unit to start from, as NAME or STACK/NAME (repeatable; default: all)")
	f.StringSliceVar(&o.services, "service", nil, "service whose Units to start from (repeatable)")
	f.StringSliceVar(&r.Stacks, "stack", nil, "Stack whose Units to start from, in place of --unit (repeatable)")
	f.StringVar(&from, "from", string(inspect.FromSource), "where to read Units from: "+strings.Join(inspect.DependencySources(), ", "))
	f.StringVar(&r.SourceRevision, "source-revision", "HEAD", "commit to read with --from source")
	f.IntVar(&r.Depth, "depth", 0, "follow at most this many references (default: all)")
	f.StringVarP(&output, "output", "o", "tree", "output format: "+strings.Join(outputs, ", "))
	f.BoolVar(&list, "list", false, "same as --output list: one Unit per line, producers first")
	f.BoolVar(&json, "json", false, "same as --output json")
	o.offlineFlag(c)
	c.MarkFlagsMutuallyExclusive("list", "json", "output")
	return c
}

func (o *globalOptions) printDependencies(d inspect.Dependencies, output string) error {
	var text string
	switch output {
	case "list":
		text = d.List()
	case "json":
		text = string(d.JSON())
	case "yaml":
		data, err := yaml.JSONToYAML(d.JSON())
		if err != nil {
			return fmt.Errorf("write the graph as YAML: %w", err)
		}
		text = string(data)
	case "mermaid":
		text = d.Graph.Mermaid(nil)
	case "dot":
		text = d.DOT()
	default:
		paint := func(s string) string { return s }
		if o.colour(o.io.Out) {
			paint = console.PaintEntity
		}
		text = d.Tree(paint)
	}
	out := o.io.Out
	if output == "json" {
		out = sanitize.JSON(out)
	}
	_, err := io.WriteString(out, text)
	return err
}
