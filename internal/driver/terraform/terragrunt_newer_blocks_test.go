package terraform_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// withTerragrunt returns a driver whose Terragrunt is a script, in which $real is the installed one.
func withTerragrunt(t *testing.T, script string) *terraform.Driver {
	t.Helper()
	program := filepath.Join(t.TempDir(), "terragrunt")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nreal='"+needProgram(t, "terragrunt")+"'\n"+script+"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	list := filepath.Dir(program) + string(filepath.ListSeparator) + os.Getenv("PATH")
	return newDriver(t, func(o *terraform.Options) { o.Env = append(o.Env, "PATH="+list) })
}

func TestIgnoredAutoincludeFails(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	// The program behaves like a version without autoinclude, whichever one is installed.
	d := withTerragrunt(t, `"$real" "$@" || exit`+"\nfind . -name terragrunt.autoinclude.hcl -exec rm {} +")
	f := newTerragruntFixture(t, "")
	if err := os.Remove(filepath.Join(f.Module, "terragrunt.hcl")); err != nil { // a directory is either a unit or a stack
		t.Fatal(err)
	}
	f.write(map[string]string{"terragrunt.stack.hcl": "unit \"a\" {\nsource = \"../new\"\npath = \"a\"\nautoinclude {\ninputs = { v = 1 }\n}\n}\n"})
	spec := strings.Replace(terragruntSpec, "terragrunt: {}", "terragrunt: {unit: .terragrunt-stack/a}", 1)

	_, planErr := d.Plan(t.Context(), f.with(spec))
	_, applyErr := d.Reconcile(t.Context(), f.with(spec))
	for _, err := range []error{planErr, applyErr} {
		if text := driverError(t, err).Error(); !strings.Contains(text, `autoinclude block in infra/terragrunt.stack.hcl (unit "a"); pin version 1.1.3`) {
			t.Errorf("want the block and the remedy, got %s", text)
		}
	}
	if _, err := d.PlanTeardown(t.Context(), f.with(spec)); err != nil {
		t.Errorf("want a teardown, got %v", err)
	}
}

func TestExpansionNeedsTerragruntThatKnowsIt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	for version, refused := range map[string]bool{"v1.0.6": true, "latest": true, "v1.2.0": false} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			d := withTerragrunt(t, `[ "$1" != --version ] || exec echo terragrunt version `+version+`
[ "$1" != stack ] || exec sh -c 'mkdir -p .terragrunt-stack && cp -R ../new .terragrunt-stack/a'
exec "$real" "$@"`)
			f := newTerragruntFixture(t, "")
			if err := os.Remove(filepath.Join(f.Module, "terragrunt.hcl")); err != nil {
				t.Fatal(err)
			}
			f.write(map[string]string{"terragrunt.stack.hcl": `unit "a" {
source = "../new"
path = "a"
expansion { count = get_env("REPLICAS", "1") }
}`})
			_, err := d.Plan(t.Context(), f.with(strings.Replace(terragruntSpec, "terragrunt: {}", "terragrunt: {unit: .terragrunt-stack/a}", 1)))
			const refusal = `expansion block in infra/terragrunt.stack.hcl (unit "a"); pin version 1.2.0`
			if (err != nil) != refused || refused && !strings.Contains(err.Error(), refusal) {
				t.Errorf("want a refusal: %t, got %v", refused, err)
			}
		})
	}
}

func TestExpandedDependency(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	// Terragrunt 1.2 renders such a block as it was written.
	const rendersAsWritten = `"$real" "$@" || exit
for out; do :; done
[ "$1" != render ] || sed -i.old 's|"config_path": *"[^"]*"|"expansion": {"count": 1}, "config_path": "${each.value}"|' "$out"`
	const mocks = `mock_outputs = { id = "mock-id-1", extra = "mock-extra" }`
	d := withTerragrunt(t, rendersAsWritten)
	for name, c := range map[string]struct{ dependency, output, refused string }{
		"deployed":     {dependencyOn("../net", mocks), "id", ""},
		"not deployed": {dependencyOn("../new", mocks), "id", "mock outputs of the dependency new"},
		"merged":       {dependencyOn("../net", mocks, "mock_outputs_merge_with_state = true"), "extra", "of the dependency net (extra)"},
		"skip_outputs": {dependencyOn("../net", mocks, "skip_outputs = true"), "id", "mock outputs of the dependency"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, c.dependency+"inputs = { v = dependency.d.outputs."+c.output+" }\n")
			_, err := d.Reconcile(t.Context(), f.with(terragruntSpec))
			if c.refused != "" && (err == nil || !strings.Contains(err.Error(), c.refused) || f.state() != nil) {
				t.Errorf("want an error with %q and no state, got %v and %s", c.refused, err, f.stateText())
			}
			if c.refused == "" && (err != nil || !strings.Contains(f.stateText(), "real-id")) {
				t.Errorf("want the real output applied, got %v and %s", err, f.stateText())
			}
		})
	}
}
