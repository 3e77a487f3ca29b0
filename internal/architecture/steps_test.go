package architecture

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// printedBy returns the words that a command prints after it has sourced a library of hack/lib.
func printedBy(t *testing.T, library, command string) []string {
	t.Helper()
	readScript(t, "hack/lib/"+library) // so that the go command runs the test again when it changes
	out, err := runIn(t, "../..", nil, "bash", "-c", ". hack/lib/"+library+" && "+command)
	if err != nil || out == "" {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return strings.Fields(out)
}

func readScript(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// separateSuites names the script that runs each suite that is in no list of hack/lib/packages.sh.
var separateSuites = map[string]string{
	"test/bench":    "hack/lib/nightly-steps.sh",
	"test/e2e":      "hack/suites/e2e.sh",
	"test/frontend": "hack/suites/frontend.sh",
	"test/gitea":    "hack/suites/gitea.sh",
	"test/kube":     "hack/suites/kube.sh",
	"test/pods":     "hack/suites/pods.sh",
	"test/shop":     "hack/suites/shop.sh",
}

func TestEveryPackageBelongsToAStep(t *testing.T) {
	t.Parallel()
	var listed []string
	for list, script := range map[string]string{
		"readme_packages": "hack/test.sh", "other_light_packages": "hack/lib/steps.sh", "complete_packages": "hack/lib/steps.sh",
		"scenario_packages": "hack/suites/scenarios.sh",
	} {
		if !strings.Contains(readScript(t, script), "("+list+")") {
			t.Errorf("%s does not use %s", script, list)
		}
		listed = append(listed, printedBy(t, "packages.sh", list)...)
	}
	if !strings.Contains(readScript(t, "hack/lib/steps.sh"), "bash hack/suites/scenarios.sh") {
		t.Error("no step runs hack/suites/scenarios.sh")
	}
	const withTests = "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}"
	for _, importPath := range goList(t, "-tags", "buildkit,e2e,gitea", "-e", "-find", "-f", withTests, "./...") {
		if slices.Contains(listed, importPath) {
			continue
		}
		dir := relative(importPath)
		if script := separateSuites[dir]; script == "" || !strings.Contains(readScript(t, script), "./"+dir) {
			t.Errorf("no step runs the tests of %s; add it to a list in hack/lib/packages.sh", dir)
		}
	}
}

// If a package has in-package tests and tests that import the fixture, Go compiles all packages between it and the fixture again.
func TestOnlyTablesUseTheFixture(t *testing.T) {
	t.Parallel()
	for _, line := range goList(t, "-e", "-f", `{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}}`, "./internal/...") {
		importPath, imports, _ := strings.Cut(line, " ")
		isOutside := importPath != fixture && path.Base(importPath) != "scenarios"
		if isOutside && slices.Contains(strings.Fields(imports), fixture) {
			t.Errorf("%s: move the tests that import enginetest to its directory scenarios", relative(importPath))
		}
	}
}
