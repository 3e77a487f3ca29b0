package vitebundle_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

func TestUndeclaredVariablesOfTheJob(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]string{
		"VITE_API=canary":        "the build does not get the job's VITE_API",
		"REACT_APP_API=canary":   "the job's REACT_APP_API",
		"NEXT_PUBLIC_API=canary": "the job's NEXT_PUBLIC_API",
		"VITE_EMPTY=":            "",
		"API=canary":             "",
	} {
		f := newFixture(t)
		f.options.Env = append(f.options.Env, variable)
		u := f.unit()
		u.Undeclared = func(name string) bool { return name != "VITE_SECRET" }
		plan, err := vitebundle.New(f.options).Plan(t.Context(), u)
		if err != nil {
			t.Fatal(err)
		}
		built, _ := f.builds(u)
		reused, _ := f.builds(u)
		for _, warnings := range [][]string{plan.Warnings, built.Warnings, reused.Warnings} {
			got := strings.Join(warnings, "\n")
			if (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "canary") {
				t.Errorf("%s: want the warning %q, got %q", variable, want, got)
			}
		}
	}
}
