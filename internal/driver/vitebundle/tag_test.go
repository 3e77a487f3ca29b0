package vitebundle_test

import (
	"context"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

// A variant is a Unit of the fixture, with the inputs that its input hash lacks.
type variant struct{ environment, secret, links string }

func (f *fixture) variant(v variant) driver.Unit {
	u := f.unit()
	u.Environment = v.environment
	drivertest.Wire(&u, drivertest.Stubs{LinkTargets: func(context.Context) (string, error) { return v.links, nil }})
	if v.secret != "" {
		u.Spec = u.Spec.With("secretEnv", f.with("{"+v.secret+": SOURCE}").Spec)
	}
	return u
}

// builds reconciles a Unit, and reports whether that ran npm.
func (f *fixture) builds(u driver.Unit) (driver.Result, bool) {
	f.t.Helper()
	before := f.calls()
	result, err := vitebundle.New(f.options).Reconcile(f.t.Context(), u)
	if err != nil {
		f.t.Fatal(err)
	}
	return result, f.calls() != before
}

func TestUnitsThatShareABundle(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, second variant
		share         bool
	}{
		"a secret of Vite":                 {variant{"dev", "VITE_API", ""}, variant{"prod", "VITE_API", ""}, false},
		"one of React":                     {variant{"dev", "REACT_APP_API", ""}, variant{"prod", "REACT_APP_API", ""}, false},
		"one of Next.js":                   {variant{"dev", "NEXT_PUBLIC_API", ""}, variant{"prod", "NEXT_PUBLIC_API", ""}, false},
		"one of Astro":                     {variant{"dev", "PUBLIC_API", ""}, variant{"prod", "PUBLIC_API", ""}, false},
		"the same environment":             {variant{"dev", "VITE_API", ""}, variant{"dev", "VITE_API", ""}, true},
		"a token":                          {variant{"dev", "", ""}, variant{"prod", "NPM_TOKEN", ""}, true},
		"equal link targets":               {variant{"dev", "", "one"}, variant{"prod", "", "one"}, true},
		"a changed link target":            {variant{"dev", "", "one"}, variant{"dev", "", "two"}, false},
		"the former tag without a Receipt": {variant{}, variant{"prod", "VITE_API", ""}, false},
	} {
		f := newFixture(t)
		f.builds(f.variant(c.first))
		if _, built := f.builds(f.variant(c.second)); built == c.share {
			t.Errorf("%s: want a second build %t, got %t", name, !c.share, built)
		}
	}
}

func TestRollbackBuildsOnlyWithoutEitherTag(t *testing.T) {
	t.Parallel()
	prod := variant{"prod", "VITE_API", ""}
	for name, published := range map[string][]variant{"neither": nil, "the former tag": {{}}, "both": {{}, prod}} {
		f := newFixture(t)
		var last driver.Result
		for _, v := range published {
			f.write("web/built/index.html", "for "+v.environment)
			last, _ = f.builds(f.variant(v))
		}
		u := f.variant(prod)
		u.Mode.RolledBack = true
		got, built := f.builds(u)
		if built != (published == nil) {
			t.Errorf("%s: want a build %t, got %t", name, !built, built)
		}
		if !built && !document.Equal(last.Artifacts["frontend"], got.Artifacts["frontend"]) {
			t.Errorf("%s: the rollback took another bundle than the last one", name)
		}
	}
}

func TestDeployedDocumentKeepsItsFormerTag(t *testing.T) {
	t.Parallel()
	for _, v := range []variant{{"prod", "VITE_API", ""}, {"prod", "", "one"}} {
		f := newFixture(t)
		f.uri()
		former := f.recorded
		wantUnchanged := func(when string) {
			drift, err := vitebundle.New(f.options).Verify(t.Context(), f.variant(v))
			if result, built := f.builds(f.variant(v)); err != nil || drift.Drifted || result.Changes.Any() {
				t.Errorf("%v, %s: want no drift and no change, got %v, %q, built: %t", v, when, err, drift.Text, built)
			}
		}
		wantUnchanged("after the upgrade")

		f.write("web/built/index.html", "corrected")
		u := f.variant(v)
		u.Mode = driver.Mode{Rebuild: true, AcceptNewResult: true}
		rebuilt, _ := f.builds(u)
		f.recorded = rebuilt.Artifacts
		wantUnchanged("after its rebuild")
		f.recorded = former
		wantUnchanged("in another environment with the former bundle")
	}
}

// Earlier releases did not count PUBLIC_API as embedded, and gave such a bundle the tag that environments share.
func TestDeployedDocumentKeepsItsSharedTag(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first, _ := f.builds(f.variant(variant{"prod", "", "one"}))
	f.recorded = first.Artifacts
	inheriting := f.variant(variant{"prod", "", "one"})
	drivertest.Wire(&inheriting, drivertest.Stubs{Mentions: naming("PUBLIC_API")})
	for _, u := range []driver.Unit{inheriting, f.variant(variant{"prod", "PUBLIC_API", "one"})} {
		if _, built := f.inJob("PUBLIC_API=x").builds(u); built {
			t.Errorf("want no build with the secrets %v", u.Spec.Get("secretEnv").Any())
		}
	}
}

// inJob returns a copy of the fixture whose job has a further variable.
func (f *fixture) inJob(variable string) *fixture {
	options := f.options
	options.Env = append(slices.Clone(options.Env), variable)
	return &fixture{t: f.t, options: options, source: f.source, bin: f.bin, host: f.host}
}

func TestInheritedVariableEndsSharing(t *testing.T) {
	t.Parallel()
	for variable, share := range map[string]bool{
		"REACT_APP_API=x": false, "NEXT_PUBLIC_API=x": false,
		"PUBLIC_API=x": false, "GATSBY_API=x": false, "VUE_APP_API=x": false, "NUXT_PUBLIC_API=x": false,
		"PUBLIC_SUBNET=x": true, "GATSBY_TELEMETRY_DISABLED=1": true,
		"REACT_APP_API=": true, "REACT_APP_FIXED=x": true, "REACT_APP_KEY=x": true, "VITE_API=x": true, "API=x": true,
	} {
		f := newFixture(t).inJob(variable)
		for _, environment := range []string{"dev", "prod"} {
			u := f.overlay(f.variant(variant{environment: environment}), "env: {REACT_APP_FIXED: y}")
			drivertest.Wire(&u, drivertest.Stubs{SecretsOfOthers: func() []string { return []string{"REACT_APP_KEY"} }})
			drivertest.Wire(&u, drivertest.Stubs{Mentions: naming("API", "PUBLIC_API", "GATSBY_API", "VUE_APP_API")})
			if _, built := f.builds(u); built != (environment == "dev" || !share) {
				t.Errorf("%s: want the environments to share a bundle %t, but %s built: %t", variable, share, environment, built)
			}
		}
	}
}

// The jobs that upgrade, check or roll back a site need not have the variables of the job that built it.
func TestBundleIsFoundWithOtherVariables(t *testing.T) {
	t.Parallel()
	const set, unset = "REACT_APP_API=x", "REACT_APP_API="
	for _, c := range []struct{ builder, later, links string }{{unset, set, ""}, {set, unset, ""}, {unset, set, "one"}, {set, unset, "one"}} {
		f := newFixture(t)
		first, _ := f.inJob(c.builder).builds(f.variant(variant{"prod", "", c.links}))
		f.write("web/built/index.html", "for dev")
		later := f.inJob(c.later)
		later.builds(f.variant(variant{"dev", "", c.links}))

		deployed, restored := f.variant(variant{"prod", "", c.links}), f.variant(variant{"prod", "", c.links})
		deployed.Previous.Recorded = first.Artifacts
		restored.Mode.RolledBack = true
		if drift, err := vitebundle.New(later.options).Verify(t.Context(), deployed); err != nil || drift.Drifted {
			t.Errorf("%v: want no drift, got %q, %v", c, drift.Text, err)
		}
		for _, u := range []driver.Unit{deployed, restored} {
			if got, built := later.builds(u); built || !document.Equal(first.Artifacts["frontend"], got.Artifacts["frontend"]) {
				t.Errorf("%v, %+v: want the first bundle, got another one; built: %t", c, u.Mode, built)
			}
		}
	}
}
