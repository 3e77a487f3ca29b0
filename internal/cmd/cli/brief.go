package cli

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

// A title has the words of a command's heading. The name of the environment follows them.
type title struct {
	// whole is used if the command selects nothing. Otherwise the selection stands between before and after.
	whole, before, after string
}

// titles lists the commands that have brief output. The others print only a few lines, or branches and commits are their result.
var titles = map[string]title{
	"apply":     {"Apply to", "Apply", "to"},
	"converge":  {"Converge", "Converge", "in"},
	"delete":    {"Delete from", "Delete", "from"},
	"demo":      {whole: "Converge"},
	"hold":      {"Hold", "Hold", "in"},
	"lift-hold": {"Lift holds in", "Lift holds on", "in"},
	"plan":      {"Plan", "Plan", "in"},
	"promote":   {"Promote to", "Promote", "to"},
	"reconcile": {"Reconcile", "Reconcile", "in"},
	"rollback":  {"Roll back", "Roll back", "in"},
	"status":    {"Status of", "Status of", "in"},
	"verify":    {"Verify", "Verify", "in"},
}

// titleOf returns the title of a command, if it has brief output.
func titleOf(c *cobra.Command) (title, bool) {
	if flagIsSet(c, "cancel") {
		return title{"Cancel deletions in", "Cancel the deletion of", "in"}, true
	}
	for c.HasParent() && c.Parent().HasParent() {
		c = c.Parent()
	}
	t, found := titles[c.Name()]
	return t, found
}

// isBrief reports whether a command prints brief output. reports is set if it prints a report to standard output, which a script may read.
func (o *globalOptions) isBrief(c *cobra.Command, reports bool) bool {
	if _, found := titleOf(c); !found || o.quiet || o.verbose {
		return false
	}
	if isTerminal, _ := streamKind(o.io.Out); reports && !isTerminal {
		return false
	}
	return o.brief || o.live()
}

var (
	selectionFlags = []string{"service", "stack", "unit", "name"}
	// neutralFlags do not change the documents that a converge deploys, or the conditions on which it does so.
	neutralFlags = []string{"environment", "repository", "yes", "max-parallel"}
)

// describeCommand returns the facts about the command line that brief output needs.
func (o *globalOptions) describeCommand(c *cobra.Command) console.Brief {
	words, _ := titleOf(c)
	b := console.Brief{Title: words.whole, Repairs: flagIsSet(c, "repair-drift"), PlainConverge: c.Name() == "converge"}
	if isTerminal, _ := streamKind(o.io.Err); isTerminal {
		b.Width, _ = o.screen()
	}
	selected := slices.Clone(c.Flags().Args())
	c.Flags().Visit(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case slices.Contains(neutralFlags, f.Name):
		case !slices.Contains(selectionFlags, f.Name):
			b.PlainConverge = false
		case isList:
			selected = append(selected, list.GetSlice()...)
		default:
			selected = append(selected, f.Value.String())
		}
	})
	if len(selected) > 0 {
		b.Title = words.before + " " + wording.Some(slices.Compact(selected), 3) + " " + words.after
	}
	return b
}

// onlyListsUnits reports whether an error says nothing but that Units have failed or drifted.
func onlyListsUnits(err error) bool {
	if failed, ok := errors.AsType[*operation.DriverError](err); ok {
		return failed.Error() == err.Error()
	}
	drifted, ok := errors.AsType[*reconcile.DriftError](err)
	return ok && drifted.Error() == err.Error()
}
