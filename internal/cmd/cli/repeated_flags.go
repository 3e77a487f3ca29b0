package cli

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// writingCommands change a branch, the infrastructure or a document. Their subcommands do too.
var writingCommands = []string{"apply", "converge", "create", "delete", "exec", "hold", "init", "lift-hold", "promote", "reconcile", "recover", "rollback"}

// writes reports whether a command belongs to the writingCommands.
func writes(c *cobra.Command) bool {
	return c.HasParent() && (slices.Contains(writingCommands, c.Name()) || writes(c.Parent()))
}

// repeatedFlags returns a warning for each flag that takes one value, but has different ones in args. It is not an error, because
// scripts override their defaults in this way. A second --unit is one, because other commands take several. So is a second
// environment in a command that writes, whose success would seem to cover both.
func repeatedFlags(c *cobra.Command, args []string) ([]string, error) {
	flags := pflag.NewFlagSet(c.Name(), pflag.ContinueOnError)
	flags.SetNormalizeFunc(c.Flags().GetNormalizeFunc())
	flags.AddFlagSet(c.Flags())
	given := map[string][]string{}
	_ = flags.ParseAll(args, func(flag *pflag.Flag, value string) error { // cobra reports the errors
		_, isList := flag.Value.(pflag.SliceValue)
		isMap := flag.Value.Type() == "stringToString"
		if !isList && !isMap {
			given[flag.Name] = append(given[flag.Name], strconv.Quote(value))
		}
		return nil
	})
	var warnings []string
	for _, name := range slices.Sorted(maps.Keys(given)) {
		values := given[name]
		last := values[len(values)-1]
		ignored := slices.DeleteFunc(values, func(value string) bool { return value == last })
		switch {
		case len(ignored) == 0:
		case name == "unit":
			return nil, usageError(c, "--unit takes one value in this command; run it once for each Unit")
		case (name == "environment" || name == "to-environment") && writes(c):
			return nil, usageError(c, "--"+name+" takes one value in this command; run it once for each environment")
		default:
			warnings = append(warnings, fmt.Sprintf("--%s takes one value; using %s and ignoring %s", name, last, strings.Join(ignored, ", ")))
		}
	}
	return warnings, nil
}

// checkRepeatedFlags prints the warnings of repeatedFlags and returns its error, except while the shell asks for completions.
func (o *globalOptions) checkRepeatedFlags(c *cobra.Command) error {
	if c.DisableFlagParsing {
		return nil
	}
	warnings, err := repeatedFlags(c, o.args)
	for _, warning := range warnings {
		o.warnOfFlags(warning)
	}
	return err
}

// warnOfFlags prints a warning about the command line, before the command has started its log.
func (o *globalOptions) warnOfFlags(warning string) {
	_, _ = fmt.Fprintf(o.io.Err, "    WARN     %s\n", warning)
}
