package terraform_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestLocalStateOfAnotherMinorVersion(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const spec = "{backend: BACKEND, variables: {}, observeOutputs: []}"
	module := func(argument string) map[string]string {
		return map[string]string{"main.tf": backendBlock + `resource "terraform_data" "a" { ` + argument + ` }`}
	}
	d, f := newDriver(t, nil), newFixture(t, module("input = 1"))
	if _, err := d.Reconcile(t.Context(), f.with(spec)); err != nil {
		t.Fatal(err)
	}
	state := f.stateText()
	series := regexp.MustCompile(`"terraform_version": *"(\d+\.\d+)[^"]*"`)
	for _, c := range []struct {
		wrote, argument string
		warns           bool
	}{{"1.2.3", "triggers_replace = 1", true}, {"1.2.3", "input = 2", false}, {"${1}.0", "triggers_replace = 1", false}} {
		if err := os.WriteFile(f.StateFile, []byte(series.ReplaceAllString(state, `"terraform_version": "`+c.wrote+`"`)), 0o600); err != nil {
			t.Fatal(err)
		}
		f.write(module(c.argument))
		plan, err := d.Plan(t.Context(), f.with(spec))
		if err != nil || strings.Contains(strings.Join(plan.Warnings, " "), "wrote the state") != c.warns {
			t.Errorf("%+v: got %q and %v", c, plan.Warnings, err)
		}
	}
}
