package terraform_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

func TestOnlyTheApplyOfATeardownGetsSuppressForgetErrors(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"", "-suppress-forget-errors", "--suppress-forget-errors=false"} {
		s := newStub(t, emptyPlan, "{}")
		s.options.Env = append(s.options.Env, "TF_CLI_ARGS_destroy="+flag+" -refresh=false")
		if _, err := terraform.New(s.options).Destroy(t.Context(), newFixture(t, nil).with(plainSpec)); err != nil {
			t.Fatal(err)
		}
		for command, want := range map[string]string{"plan": "-refresh=false", "apply": flag} {
			env := strings.Split(readFile(t, filepath.Join(s.dir, "env-"+command)), "\n")
			if got, _ := driver.Lookup(env, "TF_CLI_ARGS_"+command); strings.TrimSpace(got) != want {
				t.Errorf("%s: want %q, got %q", command, want, got)
			}
		}
		if calls := strings.Join(s.calls(t, nil), "\n"); strings.Contains(calls, "-suppress") {
			t.Errorf("the driver added the flag:\n%s", calls)
		}
	}
}

// With -invoke, the tool runs one action and deploys nothing.
func TestAnInvokedActionIsNoDeployment(t *testing.T) {
	t.Parallel()
	f := newFixture(t, map[string]string{"main.tf": backendBlock + touchAction + dataWith("a", "")})
	d := newDriver(t, func(o *terraform.Options) {
		o.Tool = newTerraform(t)
		o.Env = append(o.Env, mirrorSetting(t, scriptMirror(t)), "TF_CLI_ARGS_plan=-invoke=action.local_command.touch")
	})
	_, err := d.Reconcile(t.Context(), f.with(plainSpec))
	if got := f.resultOf(err); !errors.Is(err, driver.ErrIncomplete) || got != (lifecycleResult{Ran: true, Failed: true}) {
		t.Errorf("want an incomplete run of the action alone, got %+v and %v:\n%s", got, err, f.Log)
	}
	f.unit.Mode = driver.Mode{Redeploy: true, Clean: true}
	if reason := mustReconcile(t, d, f.with(plainSpec)).Deferred; reason != "" {
		t.Errorf("want a deployed Unit to stay clean, got %q", reason)
	}
}

func TestOnlyOpenTofuAppliesWithConstantVariables(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{"terraform": false, "tofu": true} {
		s := newStub(t, emptyPlan, "{}")
		tool := filepath.Join(t.TempDir(), name)
		if err := os.Symlink(s.options.Tool, tool); err != nil {
			t.Fatal(err)
		}
		s.options.Tool = tool
		f := newFixture(t, map[string]string{"main.tf": `variable "v" { const = true }`})
		if _, err := terraform.New(s.options).Destroy(t.Context(), f.with("{backend: {}, variables: {v: a}, observeOutputs: []}")); err != nil {
			t.Fatal(err)
		}
		calls := s.calls(t, nil)
		if last := calls[len(calls)-1]; !strings.HasPrefix(last, "apply") || strings.Contains(last, "-var-file") != want {
			t.Errorf("%s: want an apply with variables: %t, got %q", name, want, last)
		}
	}
}
