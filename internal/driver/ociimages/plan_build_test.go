package ociimages_test

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestPlanSkipsABuildThatLacksCredentials(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	const solve = "ERROR: failed to build: failed to solve: "
	for name, test := range map[string]struct {
		secrets, settings, variable, failure string
		resolved                             bool
		// lacks is a part of the warning. Without one, the plan builds.
		lacks string
	}{
		"a secret of the Unit":      {secrets: "npm: NPM_TOKEN", lacks: "NPM_TOKEN"},
		"that secret is set":        {secrets: "npm: NPM_TOKEN", resolved: true},
		"an empty one of the file":  {settings: "secrets: {npm: NPM_TOKEN}", variable: "NPM_TOKEN=", lacks: "NPM_TOKEN"},
		"that variable is set":      {settings: "secrets: {npm: NPM_TOKEN}", variable: "NPM_TOKEN=" + canary},
		"an SSH agent":              {settings: "ssh: [default]", lacks: "SSH_AUTH_SOCK"},
		"that agent runs":           {settings: "ssh: [default]", variable: "SSH_AUTH_SOCK=/agent"},
		"a private base":            {failure: solve + "r.test/base:1: failed to authorize: failed to fetch anonymous token: 401 Unauthorized", lacks: "docker login"},
		"in the classic builder":    {failure: `Head "http://r.test/v2/base/manifests/1": no basic auth credentials`, lacks: "docker login"},
		"a misspelt stage":          {failure: solve + "biuld: failed to resolve source metadata for docker.io/library/biuld:latest: pull access denied"},
		"a misspelt official image": {failure: "pull access denied for alpin, repository does not exist or may require 'docker login': denied: no"},
		"a step that is refused":    {failure: "denied: by npm\nThe command '/bin/sh -c npm ci' returned a non-zero code: 1"},
		"beside an unreadable cache": {failure: "#4 ERROR: failed to configure registry cache importer: 401 Unauthorized\n" +
			solve + `"/main.go": not found`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, image)
			f.Options.PlanBuild = true
			f.Options.Env = append(f.Options.Env, "OTHER=1", test.variable)
			f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), "{"+test.settings+"}")
			if test.failure != "" {
				f.answer("fail-docker-build", test.failure+"\n")
			}
			u := f.unit("{build: {dockerfile: app/Dockerfile, platform: linux/amd64, secrets: {" + test.secrets + "}}, " +
				"publish: {targets: {k: {type: kind, cluster: c}}}}")
			if test.resolved {
				u.Secrets = driver.Secrets{{Variable: "NPM_TOKEN"}: {Value: document.NewString(canary)}}
			}

			plan, err := ociimages.New(f.Options).Plan(t.Context(), u)

			wantError := test.failure != "" && test.lacks == ""
			wantBuild := test.failure != "" || test.lacks == ""
			warnings := strings.Join(plan.Warnings, "\n")
			if (err != nil) != wantError || f.built() != wantBuild || (warnings == "") != (test.lacks == "") || !strings.Contains(warnings, test.lacks) {
				t.Errorf("want an error: %t, a build: %t, a warning with %q; got %v, %t, %q", wantError, wantBuild, test.lacks, err, f.built(), warnings)
			}
		})
	}
}

func TestPlanBuildsIfItKnowsTheSettings(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	const argument, repository = "/build/args/BASE", "/publish/targets/a/repository"
	for name, test := range map[string]struct {
		base, repository, guessed string
		unknownSecret, builds     bool
	}{
		"an unknown repository":           {base: "alpine", repository: expression.Placeholder, guessed: repository, builds: true},
		"the last repository":             {base: "alpine", guessed: repository, builds: true},
		"an unknown argument":             {base: expression.Placeholder, guessed: argument},
		"the last or a fallback argument": {base: "alpine", guessed: argument},
		"an unknown secret":               {base: "alpine", unknownSecret: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, image)
			f.Options.PlanBuild = true
			f.answer("fail-docker-build", "unknown instruction: CPY\n")
			u := f.unit("{build: {dockerfile: app/Dockerfile, platform: linux/amd64, args: {BASE: " + test.base + "}, secrets: {npm: NPM_TOKEN}}, " +
				"publish: {targets: {a: {type: registry, repository: " + cmp.Or(test.repository, newServer(t, nil).Host+"/a") + "}}}}")
			u.Guessed = strings.Fields(test.guessed)
			u.Secrets = driver.Secrets{{Variable: "NPM_TOKEN"}: {Value: document.NewString(canary), Unknown: test.unknownSecret}}

			plan, err := ociimages.New(f.Options).Plan(t.Context(), u)

			fails := err != nil && strings.Contains(err.Error(), "CPY") && plan.FailsAnyway
			warns := err == nil && strings.Contains(strings.Join(plan.Warnings, "\n"), "the build was not tested")
			if f.built() != test.builds || fails != test.builds || warns == test.builds {
				t.Errorf("want a failed build: %t, or else a warning; got %t, %+v, %v", test.builds, f.built(), plan, err)
			}
		})
	}
}

func TestOnlyADeploymentWithBuildxWritesTheCache(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	for name, test := range map[string]struct{ plans, buildx, writes, warns bool }{
		"a deployment":                {buildx: true, writes: true},
		"a deployment without buildx": {warns: true},
		"a plan":                      {plans: true, buildx: true},
		"a plan without buildx":       {plans: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, image)
			f.Options.PlanBuild = true
			if test.buildx {
				f.buildx()
			}
			f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), "{cacheFrom: [r.test/c], cacheTo: [r.test/c]}")
			u := f.with("{a: {type: registry, repository: " + newServer(t, nil).Host + "/a}}")
			var warnings []string
			var err error
			if test.plans {
				var plan driver.Plan
				plan, err = ociimages.New(f.Options).Plan(t.Context(), u)
				warnings = plan.Warnings
			} else {
				var result driver.Result
				result, err = f.reconcile(u)
				warnings = result.Warnings
			}
			calls := strings.Join(f.calls(u), "\n")
			if err != nil || !strings.Contains(calls, "--cache-from") || strings.Contains(calls, "--cache-to") != test.writes {
				t.Errorf("want the cache read, and written: %t; got %v and:\n%s", test.writes, err, calls)
			}
			if got := strings.Contains(strings.Join(warnings, "\n"), "cacheTo"); got != test.warns {
				t.Errorf("want a warning: %t, got %q", test.warns, warnings)
			}
		})
	}
}
