package terraform_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

func TestInputThatNamesAnUnsetVariable(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		input, settings, file string
		jobEnv, unitEnv       []string
		warns                 bool
	}{
		"nothing sets it":    {input: "size", warns: true},
		"an unused var file": {input: "size", file: "prod.tfvars", warns: true},
		"no such variable":   {input: "network"},
		"variables":          {input: "size", settings: "variables: {size: large}"},
		"varFiles":           {input: "size", settings: "varFiles: [prod.tfvars]", file: "prod.tfvars"},
		"the module's own":   {input: "size", file: "a.auto.tfvars"},
		"the job":            {input: "size", jobEnv: []string{"TF_VAR_size=large"}},
		"env":                {input: "size", unitEnv: []string{"TF_VAR_size=large"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"main.tf": `variable "size" { default = "small" }`}
			if test.file != "" {
				files[test.file] = `size = "large"`
			}
			s := newStub(t, emptyPlan, "{}")
			s.options.Env = append(s.options.Env, test.jobEnv...)
			u := newFixture(t, files).with("{backend: {}, " + test.settings + "}")
			u.Spec = u.Spec.With("inputs", document.NewMap().With(test.input, document.NewString("large")))
			u.Env = append(u.Env, test.unitEnv...)
			plan, err := terraform.New(s.options).Plan(t.Context(), u)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(plan.Warnings, "\n"); strings.Contains(got, "inputs.size sets no variable") != test.warns {
				t.Errorf("want a warning: %t, got %q", test.warns, got)
			}
		})
	}
}
