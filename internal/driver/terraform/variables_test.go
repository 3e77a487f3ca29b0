package terraform_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

func TestInputThatNamesAnUnsetVariable(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		input, value, settings, file string
		jobEnv, unitEnv, guessed     []string
		// deployed says whether a deployed Unit with the input has the "own" module or an "other" one.
		deployed                 string
		rollback, refuses, warns bool
	}{
		"nothing sets it":                {input: "size", refuses: true},
		"an unused var file":             {input: "size", file: "prod.tfvars", refuses: true},
		"the key of another module":      {input: "size", deployed: "other", refuses: true},
		"a guess of another input":       {input: "size", guessed: []string{"/inputs/sizes"}, refuses: true},
		"no such variable":               {input: "network"},
		"variables":                      {input: "size", settings: "variables: {size: large}"},
		"varFiles":                       {input: "size", settings: "varFiles: [prod.tfvars]", file: "prod.tfvars"},
		"the module's own":               {input: "size", file: "a.auto.tfvars"},
		"the job":                        {input: "size", jobEnv: []string{"TF_VAR_size=large"}},
		"env":                            {input: "size", unitEnv: []string{"TF_VAR_size=large"}},
		"a directory":                    {input: "size", value: "."},
		"a guessed value":                {input: "size", guessed: []string{"/inputs/size"}},
		"a key that a Unit has deployed": {input: "size", deployed: "own", warns: true},
		"a sensitive variable":           {input: "token", warns: true},
		"a rollback":                     {input: "size", rollback: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"main.tf": `variable "size" { default = "small" }`, "token.tf": `variable "token" { sensitive = true }`}
			if test.file != "" {
				files[test.file] = `size = "large"`
			}
			s := newStub(t, emptyPlan, "{}")
			s.options.Env = append(s.options.Env, test.jobEnv...)
			u := newFixture(t, files).with("{backend: {}, " + test.settings + "}")
			u.Spec = u.Spec.With("inputs", document.NewMap().With(test.input, document.NewString(cmp.Or(test.value, "large"))))
			u.Env = append(u.Env, test.unitEnv...)
			u.Guessed = test.guessed
			deployed := map[string]*document.Node{"own": u.Spec, "other": u.Spec.WithAt("/source/path", document.NewString("other"))}[test.deployed]
			if !test.rollback {
				drivertest.Wire(&u, drivertest.Stubs{HasPrecedent: func(_ context.Context, matches func(string, *document.Node) bool) (bool, error) {
					return deployed != nil && matches("another", deployed), nil
				}})
			}
			plan, err := terraform.New(s.options).Plan(t.Context(), u)
			refused := strings.Contains(fmt.Sprint(err), "spec/inputs/size: sets no variable") && plan.FailsAnyway
			if refused != test.refuses || (err != nil) != test.refuses {
				t.Errorf("want a refusal: %t, got %v", test.refuses, err)
			}
			if got := strings.Join(plan.Warnings, "\n"); strings.Contains(got, "sets no variable") != test.warns {
				t.Errorf("want a warning: %t, got %q", test.warns, got)
			}
		})
	}
}
