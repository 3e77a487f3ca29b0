package hosttest

import (
	"fmt"
	"os"
	"os/exec"
)

// InCI reports whether the tests run in CI, where every prerequisite must be installed.
func InCI() bool { return os.Getenv("CI") == "true" }

// Missing ends a test that lacks a prerequisite. The test fails in CI and is skipped elsewhere.
func Missing(t Test, format string, args ...any) {
	reason := fmt.Sprintf(format, args...)
	if InCI() {
		t.Fatal(reason)
	}
	t.Skip(reason)
}

// Tool returns the path of a program, or ends the test as Missing does.
func Tool(t Test, name string) string {
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "%s is not installed; run the tests through the scripts in hack/", name)
	}
	return path
}

// Kubeconfig returns the configuration file of the test cluster, or ends the test as Missing does. A test with a cluster is long.
func Kubeconfig(t Test) string {
	Long(t)
	path := os.Getenv("GITOPSCTR_TEST_KUBECONFIG")
	if path == "" {
		Missing(t, "no API server; run the test through hack/with-cluster.sh")
	}
	return path
}
