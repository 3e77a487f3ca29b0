package cli

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func findCommand(t *testing.T, path string) *cobra.Command {
	t.Helper()
	c, rest, err := rootCommand().Find(strings.Fields(path))
	if err != nil || len(rest) > 0 {
		t.Fatalf("no command %q: %v", path, err)
	}
	return c
}

// An option that has no entry in its operation's Fields would silently lack its flag.
func TestCommandsHaveTheirOptions(t *testing.T) {
	t.Parallel()
	paths := map[params.Operation]string{params.Prepare: "resolve-desired", params.Delete: "delete unit"}
	for _, o := range params.Options {
		want := o.Default
		if d, err := time.ParseDuration(want); err == nil {
			want = d.String()
		}
		if o.Name == "fail-on" {
			want = emptyList // only the input has a default
		}
		for _, op := range slices.Concat(o.For, o.CLIOnly) {
			if op == params.UnlockState || op == params.PushUnsavedState { // the CLI does these with exec
				continue
			}
			if f := findCommand(t, cmp.Or(paths[op], string(op))).Flag(o.FlagName()); f == nil || want != "" && want != f.DefValue {
				t.Errorf("%s: want --%s with default %q, got %+v", op, o.FlagName(), want, f)
			}
		}
	}
}

// A user who knows one command can select environments, Units and Stacks in all the others.
func TestCommandsShareTheirSelectingFlags(t *testing.T) {
	t.Parallel()
	walk(rootCommand(), func(c *cobra.Command) {
		flags := c.Flags()
		if f := cmp.Or(flags.Lookup("environment"), flags.Lookup("to-environment")); f != nil {
			if flags.ShorthandLookup("e") != f || flags.Lookup("environment") != f {
				t.Errorf("%s: want -e and --environment for --%s", c.CommandPath(), f.Name)
			}
		}
		if f := flags.Lookup("unit"); f != nil && isRepeatable(f) && !isRepeatable(flags.Lookup("stack")) {
			t.Errorf("%s: want a repeatable --stack beside --unit", c.CommandPath())
		}
		if isRepeatable(flags.Lookup("stack")) != isRepeatable(flags.Lookup("service")) {
			t.Errorf("%s: want both --service and --stack, or neither", c.CommandPath())
		}
		if c.HasParent() && c.Parent().Name() == "create" && flags.Lookup("name") != nil {
			if err := c.ValidateArgs([]string{"shop"}); err != nil {
				t.Errorf("%s: want the name as an argument: %v", c.CommandPath(), err)
			}
		}
	})
}

func isRepeatable(f *pflag.Flag) bool {
	if f == nil {
		return false
	}
	_, isList := f.Value.(pflag.SliceValue)
	return isList
}

func TestHelpListsCommonFlagsFirst(t *testing.T) {
	t.Parallel()
	c := findCommand(t, "plan")
	help := c.UsageString()
	if !regexp.MustCompile(`(?s)\nFlags:\n  -e, --environment .*--unit .*\nDocument Flags:.*\nOverride Flags:.*--allow-empty`).MatchString(help) {
		t.Errorf("flags are not grouped:\n%s", help)
	}
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if n := len(regexp.MustCompile(`(?m)^  (-., |    )--`+f.Name+`[ \[]`).FindAllString(help, -1)); n != 1 {
			t.Errorf("--%s is listed %d times", f.Name, n)
		}
	})
}

func TestRecoveryCommandsKeepTheirNames(t *testing.T) {
	t.Parallel()
	for name, former := range map[string]string{"ended-runs": "recover", "effect-lease": "recover-effect-lease",
		"opaque-unit": "recover-opaque-unit", "finalize-unit": "resolve-opaque-unit"} {
		old, current := findCommand(t, former), findCommand(t, "recover "+name)
		if old.LocalFlags().FlagUsages() != current.LocalFlags().FlagUsages() {
			t.Errorf("%s and recover %s have different flags", former, name)
		}
		for _, c := range []*cobra.Command{old, current} {
			if got := withCommandNames(c, report.Run{}).Operation; string(got) != former {
				t.Errorf("%s: want operation %s in its report, got %s", c.CommandPath(), former, got)
			}
		}
	}
}
