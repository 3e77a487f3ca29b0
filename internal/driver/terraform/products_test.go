package terraform_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// An installedTool names a tool that the tests can run.
type installedTool string

const (
	openTofu         installedTool = "tofu"
	terraformInPath  installedTool = "terraform"
	currentTerraform installedTool = "new terraform"
)

func (n installedTool) path(t *testing.T) string {
	t.Helper()
	if n == currentTerraform {
		return newTerraform(t)
	}
	return hosttest.Tool(t, string(n))
}

// withTools runs a test with each of the named tools.
func withTools(t *testing.T, names []installedTool, test func(t *testing.T, tool string)) {
	t.Helper()
	for _, name := range names {
		t.Run(string(name), func(t *testing.T) {
			t.Parallel()
			test(t, name.path(t))
		})
	}
}

// withEachTool runs a test with both products. It is for rules that depend on their behaviour or their output.
func withEachTool(t *testing.T, test func(t *testing.T, tool string)) {
	t.Helper()
	withTools(t, []installedTool{terraformInPath, openTofu}, test)
}

// allToolsIfFull returns the given tools, and in a full run all that are installed. A test of the driver's own logic names only one.
func allToolsIfFull(t *testing.T, names ...installedTool) []installedTool {
	t.Helper()
	return hosttest.Sized(t, names, names, []installedTool{openTofu, terraformInPath, currentTerraform})
}
