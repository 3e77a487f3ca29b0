package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Usage lines and examples are exempt: they are meant to be copied.
func TestHelpFitsTheTerminal(t *testing.T) {
	t.Parallel()
	walk(rootCommand(), func(c *cobra.Command) {
		for line := range strings.SplitSeq(c.Long+"\n"+c.UsageString(), "\n") {
			if len(line) > helpWidth && !strings.Contains(line, c.CommandPath()+" ") && !strings.Contains(c.Example, line) {
				t.Errorf("%s: line has %d columns: %s", c.CommandPath(), len(line), line)
			}
		}
	})
}

func TestFlagsHaveHelpAndAtMostOneDefault(t *testing.T) {
	t.Parallel()
	walk(rootCommand(), func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Usage == "" {
				t.Errorf("%s --%s has no help", c.CommandPath(), f.Name)
			}
		})
		for line := range strings.Lines(c.LocalFlags().FlagUsages()) {
			if strings.Count(line, "(default") > 1 {
				t.Errorf("%s prints two defaults: %s", c.CommandPath(), line)
			}
		}
	})
}

func TestFlagSpellings(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"apply", "converge", "reconcile", "promote", "rollback", "delete unit", "delete stack", "init", "create unit"} {
		for _, spelling := range []string{"--dry", "--dry-run"} {
			c, _, err := rootCommand().Find(strings.Fields(path))
			if err != nil {
				t.Fatal(err)
			}
			if err := c.ParseFlags([]string{spelling, "-o", "json"}); err != nil || !c.Flags().Changed("dry-run") || !c.Flags().Changed("output") {
				t.Errorf("%s %s -o json did not set both flags: %v", path, spelling, err)
			}
		}
	}
}
