package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

func newGet(o *globalOptions) *cobra.Command {
	var q inspect.Query
	var output string
	var watch time.Duration
	c := &cobra.Command{
		Use:   "get SELECTOR [NAME...] [-e ENVIRONMENT | --all-environments]",
		Short: "List resources and their status",
		Long: `Get lists resources with their status. SELECTOR is one of these, or its
singular:

` + paragraph(strings.Join(inspect.Selectors(), ", "), "  ") + `

With -o yaml or -o json, one NAME prints the stored document. Otherwise get
prints a ResourceList with each document's provenance. Candidates include their
pull requests if a forge token (GH_TOKEN) is set.

If a document cannot be read, get prints the others, reports the error on
standard error and exits with 1.`,
		Example: `  gitopsctr get units -e dev
  gitopsctr get environments
  gitopsctr get unit app -e dev -o yaml
  gitopsctr get units app network --no-headers
  gitopsctr get unit/app receipt/app -e dev
  gitopsctr get units -l gitopsctr.io/partition=core -o name | xargs gitopsctr get -o yaml
  gitopsctr get receipts --all-environments
  gitopsctr get receipt images -e dev --artifacts
  gitopsctr get candidates -e dev
  gitopsctr get all -e dev --desired-revision 1f2e3d4c5b6a
  gitopsctr get units -e dev --sort-by RECONCILIATION --watch
  gitopsctr get units -e dev -o custom-columns=UNIT:.address.qualifiedName,SOURCE:.spec.source.revision
  gitopsctr get receipt app -e dev -o jsonpath='{.status.result.outputs.url}'`,
		Args:              getArgs,
		ValidArgsFunction: o.completeGet,
		RunE: func(c *cobra.Command, args []string) error {
			args, err := familyAndNames(args)
			if err != nil {
				return usageError(c, err.Error())
			}
			q.Selector = args[0]
			if len(args) == 2 {
				q.Name = args[1]
			} else if len(args) > 2 {
				q.Names = args[1:]
			}
			if err := q.ParseOutput(output); err != nil {
				return syntaxError(c, err.Error())
			}
			if q.OfEnvironments() && !c.Flags().Changed("environment") {
				q.Environment = "" // ignore GITOPSCTR_ENVIRONMENT
			} else if !q.AllEnvironments && !q.OfEnvironments() {
				requireEnvironment(c)
			}
			if c.Flags().Changed("watch") && digits.MatchString(q.Name) {
				return usageError(c, fmt.Sprintf("--watch takes its interval after an equals sign: write --watch=%ss", q.Name))
			}
			if watch > 0 || c.Flags().Changed("watch") {
				return o.watch(c, q, watch)
			}
			return o.get(c, q)
		},
	}
	f := c.Flags()
	o.bind(c, params.Get, params.GetFields(&q))
	f.BoolVarP(&q.AllEnvironments, "all-environments", "A", false, "list resources in all environments")
	f.StringVar(&q.Producer, "producer", "", "only artifacts of this Unit")
	f.StringVar(&q.ObservedRevision, "observed-revision", "", "observed commit to read (default: the branch head)")
	f.StringVarP(&output, "output", "o", "table", "output format: "+strings.Join(inspect.Outputs(), ", "))
	f.BoolVar(&q.AsList, "as-list", false, "print a ResourceList, with provenance, even for one document")
	f.StringVar(&q.Artifact, "artifact", "", "with a Receipt's name: print the artifact of this name that it describes")
	f.BoolVar(&q.Artifacts, "artifacts", false, "with a Receipt's name: print all artifacts that it describes")
	f.StringToStringVarP(&q.Labels, "selector", "l", nil, "only documents with these labels: key=value,key=value")
	f.StringVar(&q.SortBy, "sort-by", "", "order the rows by this column of the table")
	f.BoolVar(&q.NoHeaders, "no-headers", false, "print the rows of tables without their headings")
	f.DurationVarP(&watch, "watch", "w", 0, "poll at this interval and print changes")
	f.Lookup("watch").NoOptDefVal = "5s"
	o.offlineFlag(c)
	return c
}

// familyAndNames rewrites the arguments of get as a selector followed by names. A family is a type of resource, such as unit or receipt.
//
//	unit app network       is unchanged
//	unit/app unit/network  becomes unit app network
//	unit/app receipt/app   becomes all unit/app receipt/app
func familyAndNames(args []string) ([]string, error) {
	first, _, joined := strings.Cut(args[0], "/")
	if !joined {
		if first == "all" && len(args) > 1 {
			return nil, fmt.Errorf("all takes no name; specify its type, for example: gitopsctr get unit/%s", args[1])
		}
		return args, nil
	}
	sameFamily := []string{first} // the result if all names are of one family
	mixed := []string{"all"}      // the result for mixed families
	for _, arg := range args {
		family, name, both := strings.Cut(arg, "/")
		if !both || name == "" {
			return nil, fmt.Errorf("%s is not FAMILY/NAME, as %s/NAME", arg, first)
		}
		if err := inspect.CheckSelector(family); err != nil {
			return nil, err
		}
		if family == first {
			sameFamily = append(sameFamily, name)
		}
		mixed = append(mixed, strings.TrimSuffix(family, "s")+"/"+name)
	}
	if len(sameFamily) == len(mixed) {
		return sameFamily, nil
	}
	for _, name := range mixed[1:] {
		if family, _, _ := strings.Cut(name, "/"); family == "environment" || family == "candidate" {
			return nil, fmt.Errorf("get %ss by themselves: they are not documents of an environment", family)
		}
	}
	return mixed, nil
}

// splitFamily rewrites "describe unit/shop/web" to "describe unit shop/web", and likewise for delete.
func splitFamily(args []string) []string {
	if len(args) < 2 || (args[0] != "describe" && args[0] != "delete") {
		return args
	}
	family, name, joined := strings.Cut(args[1], "/")
	if !joined || name == "" || inspect.CheckSelector(family) != nil {
		return args
	}
	return slices.Concat([]string{args[0], strings.TrimSuffix(family, "s"), name}, args[2:])
}

// getArgs requires a valid selector.
func getArgs(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return syntaxError(c, "specify a resource type: one of "+strings.Join(inspect.Selectors(), ", "))
	}
	selector, _, _ := strings.Cut(args[0], "/")
	if err := inspect.CheckSelector(selector); err != nil {
		return syntaxError(c, err.Error())
	}
	return nil
}

func (o *globalOptions) get(c *cobra.Command, q inspect.Query) error {
	return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
		e.Inspect.OmitNames = !q.Screen.Brief
		q.Environment = chosenEnvironment(c, q)
		list, err := e.Inspect.Get(ctx, q)
		if err != nil {
			return err
		}
		q.SortRows(list)
		for _, note := range slices.Concat(list.Notes, q.OutputHints(list, o.statusScreen().Brief)) {
			o.hints(c).Event(note)
		}
		if len(list.Items) > 0 || len(list.Errors) == 0 {
			out := o.io.Out
			if q.Output == inspect.JSON {
				out = sanitize.JSON(out)
			}
			if err := ignoreClosedPipe(q.Write(out, list)); err != nil {
				return err
			}
		}
		if q.OfEnvironments() || q.AllEnvironments {
			o.warnOfAbandoned(ctx, c, e)
		}
		return errors.Join(list.Errors...)
	})
}

// warnOfAbandoned warns about deployed environments whose document was removed.
func (o *globalOptions) warnOfAbandoned(ctx context.Context, c *cobra.Command, e *engine.Engine) {
	terminal := o.hints(c)
	for _, problem := range report.Problems(errors.Join(e.Checkout.AbandonedEnvironments(ctx)...)) {
		problem.Severity = report.Warning
		terminal.Event(problem)
	}
}

// chosenEnvironment returns the query's environment, which onlyEnvironment may have inferred.
func chosenEnvironment(c *cobra.Command, q inspect.Query) string {
	if f := c.Flags().Lookup("environment"); f != nil && q.Environment == "" && c.Annotations[needsEnvironment] != "" {
		return f.Value.String()
	}
	return q.Environment
}

func (o *globalOptions) offlineFlag(c *cobra.Command) {
	c.Flags().BoolVar(&o.offline, "offline", false, "use the branches that this clone last fetched")
}
