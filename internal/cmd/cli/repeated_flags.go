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

// repeatedFlags returns a warning for each flag that takes one value, but has different ones in args. It is not an error, because
// scripts override their defaults in this way.
func repeatedFlags(c *cobra.Command, args []string) []string {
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
		if ignored := slices.DeleteFunc(values, func(value string) bool { return value == last }); len(ignored) > 0 {
			warnings = append(warnings, fmt.Sprintf("--%s takes one value; using %s and ignoring %s", name, last, strings.Join(ignored, ", ")))
		}
	}
	return warnings
}

// warnAboutRepeatedFlags prints the warnings of repeatedFlags, except while the shell asks for completions.
func (o *globalOptions) warnAboutRepeatedFlags(c *cobra.Command) {
	if c.DisableFlagParsing {
		return
	}
	for _, warning := range repeatedFlags(c, o.args) {
		_, _ = fmt.Fprintf(o.io.Err, "    WARN     %s\n", warning)
	}
}
