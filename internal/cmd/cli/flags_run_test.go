package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagsOutsideScripts names, for each flag that no script passes, the Go test that does.
var flagsOutsideScripts = map[string]string{
	// It needs a mirror with its own signing key, which the program has no setting for.
	"install-tofu": "internal/cmd/cli/demo_test.go",
	// A Unit runs twice only if a cluster makes it defer objects.
	"fail-on-repeat": "test/kube/deferral_test.go",
	"max-steps":      "test/kube/deferral_test.go",
	// These read the recorded branches of the specification.
	"artifact":  "test/interop/inspect_faults_test.go",
	"artifacts": "test/interop/inspect_faults_test.go",
	"producer":  "test/interop/inspect_faults_test.go",
	"sort-by":   "test/interop/inspect_faults_test.go",
	// It runs until the test cancels it.
	"watch": "test/interop/inspect_faults_test.go",
}

var (
	// scriptCall matches the arguments of gitopsctr in a script or its shell fixtures. It skips comments and expected output.
	scriptCall = regexp.MustCompile(`(?m)^(?:(?:! )?(?:exec|page) (?:.*[ '])?)?gitopsctr (.*)`)
	longFlag   = regexp.MustCompile(`--([a-z][a-z-]*)`)
)

func TestEveryFlagIsRun(t *testing.T) {
	t.Parallel()
	const project = "../../.."
	scripts, err := filepath.Glob(project + "/test/scripts/testdata/*/*.txtar")
	mustSucceed(t, err)
	fixtures, err := filepath.Glob(project + "/test/scripts/*/*.txtar")
	mustSucceed(t, err)
	passed := map[string]bool{}
	for _, script := range append(scripts, fixtures...) {
		text, err := os.ReadFile(script)
		mustSucceed(t, err)
		for _, call := range scriptCall.FindAllStringSubmatch(string(text), -1) {
			for _, flag := range longFlag.FindAllStringSubmatch(call[1], -1) {
				passed[flag[1]] = true
			}
		}
	}
	for flag, file := range flagsOutsideScripts {
		text, err := os.ReadFile(filepath.Join(project, file))
		mustSucceed(t, err)
		if !strings.Contains(string(text), "--"+flag) {
			t.Errorf("%s does not pass --%s", file, flag)
		}
		passed[flag] = true
	}

	walk(rootCommand(), func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !passed[f.Name] {
				t.Errorf("no test runs %s --%s; pass it in a script, or list it in flagsOutsideScripts", c.CommandPath(), f.Name)
			}
		})
	})
}
