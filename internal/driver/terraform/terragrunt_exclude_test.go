package terraform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestTerragruntExcludeProtectsFromTeardown(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const state = `{"version": 4, "terraform_version": "1.5.0", "serial": 2, "lineage": "test", "outputs": {}, "resources": [{"mode": "managed",
		"type": "terraform_data", "name": "a", "provider": "provider[\"terraform.io/builtin/terraform\"]", "instances": [{"attributes": {"id": "a"}}]}]}`
	d := newDriver(t, nil)
	for name, c := range map[string]struct {
		condition, actions, more string
		refused, warned          bool
	}{
		"destroy":              {condition: "true", actions: `"destroy"`, refused: true},
		"a feature flag":       {condition: "feature.protect.value", actions: `"plan", "Destroy"`, refused: true},
		"an inactive block":    {condition: "!feature.protect.value", actions: `"destroy"`},
		"only apply":           {condition: "true", actions: `"apply"`},
		"apply and destroy":    {condition: "true", actions: `"apply", "destroy"`, more: "no_run = false", warned: true},
		"all":                  {condition: "true", actions: `"all"`, warned: true},
		"even in a single run": {condition: "true", actions: `"all_except_output"`, more: "no_run = true", refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, fmt.Sprintf("feature \"protect\" { default = true }\nexclude {\nif = %s\nactions = [%s]\n%s\n}", c.condition, c.actions, c.more))
			deployed := map[string]string{"../../state/x.tfstate": state}
			f.write(deployed)
			plan, planErr := d.PlanTeardown(t.Context(), f.with(terragruntSpec))
			_, err := d.Destroy(t.Context(), f.with(terragruntSpec))
			for _, err := range []error{planErr, err} {
				if (err != nil) != c.refused || strings.Contains(fmt.Sprint(err), "an exclude block protects infra") != c.refused {
					t.Errorf("want a refusal: %t, got %v", c.refused, err)
				}
			}
			if kept := f.resources() == 1; kept != c.refused {
				t.Errorf("want the resource to stay: %t, got %t", c.refused, kept)
			}
			for _, text := range []string{strings.Join(plan.Warnings, "\n"), f.Log.String()} {
				if strings.Contains(text, "An exclude block") != c.warned {
					t.Errorf("want a warning: %t, got %q", c.warned, text)
				}
			}

			// The rest compares the table with Terragrunt, and runs none of the driver's code.
			if hosttest.Selected(t) < hosttest.LevelFull {
				return
			}
			f.write(deployed)
			err = f.runNatively([]string{"XDG_CACHE_HOME=" + t.TempDir()}, "terragrunt", "run", "--all", "--non-interactive", "destroy")
			if wantKept := c.refused || c.warned; err != nil || (f.resources() == 1) != wantKept {
				t.Errorf("want terragrunt run --all to keep the resource: %t, got %v:\n%s", wantKept, err, f.Log)
			}
		})
	}
}
