package hosttest

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// asRootVariable names the environment variable with the path of a program that runs a command as root, such as hack/as-root.sh.
const asRootVariable = "GITOPSCTR_TEST_AS_ROOT"

// Root returns only if the test runs as root, which it needs for the given purpose. For another user, it runs the test again with the
// program in GITOPSCTR_TEST_AS_ROOT, and fails unless that run passes. Without that variable, it ends the test as Missing does.
func Root(t testing.TB, purpose string) {
	t.Helper()
	if os.Geteuid() != 0 {
		repeatAsRoot(t, purpose)
	}
}

// repeatAsRoot ends a test with the result of another run of it. The test binary is linked already, so that costs only the test's own time.
func repeatAsRoot(t testing.TB, purpose string) {
	t.Helper()
	asRoot := os.Getenv(asRootVariable)
	if asRoot == "" {
		Missing(t, "needs root, %s; set %s to the absolute path of hack/as-root.sh", purpose, asRootVariable)
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	repeat := exec.CommandContext(t.Context(), asRoot, binary, "-test.v", "-test.timeout="+Timeout.String(), "-test.run="+patternOf(t.Name()))
	repeat.Env = append(os.Environ(), asRootVariable+"=") // a run that is still not root must not repeat itself
	output, err := repeat.CombinedOutput()
	if err != nil {
		t.Fatalf("the run as root failed: %v\n%s", err, output)
	}
	if !strings.Contains(string(output), "--- PASS: "+t.Name()+" (") {
		t.Fatalf("the run as root skipped the test:\n%s", output)
	}
	t.Skip("passed as root, in another process")
}

// patternOf returns the value of -test.run that selects one test or subtest.
func patternOf(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}
