package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// useParameters makes operations accept the Action's input names as flags, and fills in the help that flags share with inputs.
func useParameters(root *cobra.Command) {
	root.SetGlobalNormalizationFunc(dryAlias)
	for _, c := range root.Commands() {
		if params.IsOperation(c.Name()) {
			c.SetGlobalNormalizationFunc(byInput)
		}
		useSharedHelp(c)
	}
}

// useSharedHelp gives each flag without help of its own the help of its input.
func useSharedHelp(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if in, ok := params.OfFlag(f.Name); ok && f.Usage == "" {
			f.Usage = in.Help
		}
	})
	for _, child := range c.Commands() {
		useSharedHelp(child)
	}
}

// dryAlias accepts --dry for --dry-run.
func dryAlias(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name == "dry" {
		return "dry-run"
	}
	return pflag.NormalizedName(name)
}

// byInput is the name of the flag that the input of a name is.
func byInput(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if in, ok := params.OfName(name); ok && in.FlagName() != "" {
		name = in.FlagName()
	}
	return pflag.NormalizedName(name)
}

// unitNames takes lists of names, with commas between, apart: what the Action's input units holds is good for --unit.
func unitNames(values []string) []string {
	var names []string
	for _, value := range values {
		names = append(names, strings.Split(value, ",")...)
	}
	return names
}
