package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// useParameters lets every command know its flags by the names of the Action's inputs too, and takes their help from the table
// that both faces share. What a command adds in brackets stays.
func useParameters(root *cobra.Command) {
	for _, c := range root.Commands() {
		if !params.IsOperation(c.Name()) {
			continue
		}
		c.SetGlobalNormalizationFunc(byInput)
		c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			in, ok := params.OfFlag(f.Name)
			if !ok || in.Help == "" {
				return
			}
			added := ""
			for _, suffix := range []string{" (required)", " (repeatable)", " (repeatable; default: all)"} {
				if strings.HasSuffix(f.Usage, suffix) && !strings.HasSuffix(in.Help, ")") {
					added = suffix
				}
			}
			f.Usage = in.Help + added
		})
	}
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
