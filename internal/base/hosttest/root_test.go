package hosttest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// outcomeVariable makes the test binary act as a test that needs root, and names the outcome that it has as root.
const outcomeVariable = "TEST_OUTCOME_AS_ROOT"

func TestRepeatAsRoot(t *testing.T) {
	if outcome := os.Getenv(outcomeVariable); outcome != "" {
		t.Run("a[1]", func(t *testing.T) { needRoot(t, outcome) })
		return
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	const becomeRoot = `TEST_IS_ROOT=true exec "$@"`
	for name, c := range map[string]struct {
		ci, asRoot, outcome string
		passes              bool
		says                string
	}{
		"no program":                     {"", "", "fail", true, "needs root, to test"},
		"no program in CI":               {"true", "", "pass", false, "needs root, to test"},
		"a pass":                         {"true", becomeRoot, "pass", true, "passed as root"},
		"a failure":                      {"true", becomeRoot, "fail", false, "the test's own error"},
		"a skip":                         {"true", becomeRoot, "skip", false, "skipped the test"},
		"a program that refuses":         {"", "echo a password is required; exit 1", "pass", false, "a password is required"},
		"a program that changes no user": {"", `exec "$@"`, "pass", false, "skipped the test"},
	} {
		t.Run(name, func(t *testing.T) {
			var program string
			if c.asRoot != "" {
				program = filepath.Join(t.TempDir(), "as-root")
				if err := os.WriteFile(program, []byte("#!/bin/sh\n"+c.asRoot+"\n"), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			run := exec.CommandContext(t.Context(), binary, "-test.v", "-test.run=^TestRepeatAsRoot$")
			run.Env = append(os.Environ(), "CI="+c.ci, asRootVariable+"="+program, outcomeVariable+"="+c.outcome)
			output, err := run.CombinedOutput()
			if passes := err == nil; passes != c.passes || !strings.Contains(string(output), c.says) {
				t.Errorf("want success: %t, and %q; got %v:\n%s", c.passes, c.says, err, output)
			}
		})
	}
}

// needRoot is the body of a test that needs root. A variable stands for that user, so that every user gets the same result.
func needRoot(t *testing.T, outcome string) {
	if os.Getenv("TEST_IS_ROOT") == "" {
		repeatAsRoot(t, "to test")
		t.Fatal("the test has continued without root")
	}
	switch outcome {
	case "fail":
		t.Error("the test's own error")
	case "skip":
		t.Skip("the test's own reason")
	}
}
