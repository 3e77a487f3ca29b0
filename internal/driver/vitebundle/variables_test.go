package vitebundle_test

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

// naming returns a Checkout.Mentions for a site whose code names some variables.
func naming(named ...string) func([]string) (map[string]string, error) {
	return func(variables []string) (map[string]string, error) {
		found := map[string]string{}
		for _, name := range variables {
			if slices.Contains(named, name) {
				found[name] = "web/main.js:3"
			}
		}
		return found, nil
	}
}

// overlay returns a Unit whose spec has further fields.
func (f *fixture) overlay(u driver.Unit, fields string) driver.Unit {
	for _, field := range f.with("{" + fields + "}").Spec.Fields() {
		u.Spec = u.Spec.With(field.Key, field.Value)
	}
	return u
}

func TestVariablesThatABuildInherits(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.tool("npm", `[ "$1" = ci ] || { mkdir dist; env | grep '=job$\|=own$' | sort > "$CALLS"; }`)
	for name := range strings.FieldsSeq("API TOKEN VITE_API VITE_KEY REACT_APP_API REACT_APP_KEY REACT_APP_OWN NEXT_PUBLIC_API NEXT_PUBLIC_KEY") {
		f.options.Env = append(f.options.Env, name+"=job")
	}
	u := f.overlay(f.unit(), "secretEnv: {REACT_APP_OWN: SOURCE}")
	u.Env = driver.Overrides{"REACT_APP_OWN=own"}
	drivertest.Wire(&u, drivertest.Stubs{SecretsOfOthers: func() []string {
		return []string{"TOKEN", "VITE_KEY", "REACT_APP_KEY", "REACT_APP_OWN", "NEXT_PUBLIC_KEY"}
	}})
	result, _ := f.builds(u)
	if want := "API=job\nNEXT_PUBLIC_API=job\nREACT_APP_API=job\nREACT_APP_OWN=own\nTOKEN=job\n"; f.calls() != want || result.Warnings != nil {
		t.Errorf("want the variables %q without a warning, got %q, %q", want, f.calls(), result.Warnings)
	}
}

func TestSiteThatNamesAWithheldVariable(t *testing.T) {
	t.Parallel()
	const (
		refusal = "VITE_API (web/main.js:3)"
		takes   = "takes VITE_API from web/.env.production"
	)
	committing := func(settings string, deployed bool) func(*fixture, *driver.Unit) {
		return func(_ *fixture, u *driver.Unit) {
			drivertest.Wire(u, drivertest.Stubs{Commit: func() (fs.FS, error) { return fstest.MapFS{"web/.env.production": {Data: []byte(settings)}}, nil }})
			if deployed {
				u.Previous.Result = document.NewMap()
			}
		}
	}
	for name, c := range map[string]struct {
		job, spec       string
		prepare         func(*fixture, *driver.Unit)
		refusal, warned string
	}{
		"a file names it":         {job: "VITE_API=canary", refusal: refusal},
		"a command names it":      {job: "VITE_MODE=canary", spec: "build: {commands: [echo $VITE_MODE]}", refusal: "VITE_MODE (build.commands)"},
		"a longer name":           {job: "VITE_MODE=canary", spec: "build: {commands: [mkdir dist$VITE_MODES]}"},
		"nothing names it":        {job: "VITE_CJS_IGNORE_WARNING=canary"},
		"it is empty":             {job: "VITE_API="},
		"env sets it":             {job: "VITE_API=canary", spec: "env: {VITE_API: ''}"},
		"secretEnv sets it":       {job: "VITE_API=canary", spec: "secretEnv: {VITE_API: VITE_API}"},
		"it is inherited":         {job: "REACT_APP_API=canary"},
		"another Unit's":          {job: "VITE_KEY=canary", warned: "VITE_KEY (web/main.js:3)"},
		"another React key":       {job: "REACT_APP_KEY=canary", warned: "REACT_APP_KEY (web/main.js:3)"},
		"another Astro key":       {job: "PUBLIC_KEY=canary", spec: "build: {commands: [mkdir dist$PUBLIC_KEY]}", warned: "PUBLIC_KEY (build.commands)"},
		"a rollback":              {job: "VITE_API=canary", prepare: func(_ *fixture, u *driver.Unit) { u.Mode.RolledBack = true }},
		"a deployed site sets it": {job: "VITE_API=canary", prepare: committing("A=1\nVITE_API=https://api\n", true), warned: takes},
		"it exports it":           {job: "VITE_API=canary", prepare: committing("export VITE_API = '/api'\r\n", true), warned: takes},
		"a new site sets it":      {job: "VITE_API=canary", prepare: committing("VITE_API=https://api", false), refusal: refusal},
		"the file passes it on":   {job: "VITE_API=canary", prepare: committing("VITE_API=\"${VITE_API:-localhost}\"", true), refusal: refusal},
		"the file has no value":   {job: "VITE_API=canary", prepare: committing("# VITE_API=a\nVITE_API_2=b\nVITE_API='' # c\nD=e", true), refusal: refusal},
		"another job's build":     {job: "VITE_API=canary", refusal: refusal, prepare: func(f *fixture, _ *driver.Unit) { f.uri() }},
		"the deployed document": {job: "VITE_API=canary", prepare: func(f *fixture, u *driver.Unit) {
			f.uri()
			u.Previous.Recorded = f.recorded
		}},
		"its rebuild": {job: "VITE_API=canary", refusal: refusal, prepare: func(f *fixture, u *driver.Unit) {
			f.uri()
			u.Previous.Recorded, u.Mode.Rebuild = f.recorded, true
		}},
		"the deployed inputs": {job: "VITE_API=canary", prepare: func(f *fixture, u *driver.Unit) {
			f.uri()
			drivertest.Wire(u, drivertest.Stubs{EarlierArtifacts: func(context.Context) map[string]*document.Node { return f.recorded }})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			u := f.overlay(f.unit(), c.spec)
			drivertest.Wire(&u, drivertest.Stubs{Mentions: naming("VITE_API", "VITE_KEY", "REACT_APP_API", "REACT_APP_KEY")})
			drivertest.Wire(&u, drivertest.Stubs{SecretsOfOthers: func() []string { return []string{"VITE_KEY", "REACT_APP_KEY", "PUBLIC_KEY"} }})
			if c.prepare != nil {
				c.prepare(f, &u)
			}
			f.options.Env = append(f.options.Env, c.job)
			before := f.calls()
			plan, planErr := vitebundle.New(f.options).Plan(t.Context(), u)
			result, err := vitebundle.New(f.options).Reconcile(t.Context(), u)
			for _, err := range []error{planErr, err} {
				wantRefusal(t, err, "/env", c.refusal)
			}
			for _, warnings := range [][]string{plan.Warnings, result.Warnings} {
				got := strings.Join(warnings, "\n")
				if (got == "") != (c.warned == "") || !strings.Contains(got, c.warned) || strings.Contains(got, "canary") {
					t.Errorf("want the warning %q, got %q", c.warned, got)
				}
			}
			if c.refusal != "" && (!plan.FailsAnyway || f.calls() != before) {
				t.Errorf("want a final error before the build, got %t, %q", plan.FailsAnyway, f.calls())
			}
		})
	}
}

// wantRefusal checks that err is about a field and has a text but no value of a variable. Without a text, err must be nil.
func wantRefusal(t *testing.T, err error, pointer, text string) {
	t.Helper()
	if text == "" {
		if err != nil {
			t.Errorf("want no error, got %v", err)
		}
		return
	}
	refusal, ok := errors.AsType[*driver.Error](err)
	if !ok || refusal.Pointer != pointer || !strings.Contains(err.Error(), text) || strings.Contains(err.Error(), "canary") {
		t.Errorf("want an error at %s with %q, got %v", pointer, text, err)
	}
}
