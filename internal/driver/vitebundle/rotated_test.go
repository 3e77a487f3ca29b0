package vitebundle_test

import (
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

func TestReapplyOfABundleWithASecret(t *testing.T) {
	t.Parallel()
	const (
		// Each build differs, because it writes its process ID.
		embeds  = `echo "$VITE_KEY 3 $$"`
		refusal = `VITE_KEY (web/main.js:3); commit a change to this Unit, such as env: {KEY_VERSION: "2"}`
	)
	reapply := driver.Mode{Reapply: true}
	for title, c := range map[string]struct {
		page, built, present string
		mode                 driver.Mode
		unnamed, untagged    bool
		refusal              string
	}{
		"a rotated key":          {page: embeds, built: "canary-2", present: "canary-3", mode: reapply, refusal: refusal},
		"a shortened key":        {page: embeds, built: "canary-22", present: "canary-2", mode: reapply, refusal: refusal},
		"a deleted tag":          {page: embeds, built: "canary-2", present: "canary-3", mode: reapply, untagged: true, refusal: refusal},
		"an encoded key":         {page: `echo "$VITE_KEY" | base64`, built: "canary-2", present: "canary-3", mode: reapply, refusal: refusal},
		"a build that now fails": {page: `[ "$VITE_KEY" = canary-2 ]`, built: "canary-2", present: "canary-3", mode: reapply, refusal: refusal},
		"a hold": {page: embeds, built: "canary-2", present: "canary-3", mode: driver.Mode{Reapply: true, RolledBack: true},
			refusal: refusal + ", and lift its hold"},
		"the same key": {page: embeds, built: "canary-2", present: "canary-2", mode: reapply},
		"an escaped value": {page: `printf %s '"{\"id\":\n\"gr\u00fcn\"}"' $$`, built: "{\"id\":\n\"grün\"}", present: "{\"id\":\n\"grün\"}",
			mode: reapply},
		"a token that is not copied": {page: "echo page", built: "canary-2", present: "canary-3", mode: reapply},
		"a key that no file names":   {page: "echo $$", built: "canary-2", present: "canary-3", mode: reapply, unnamed: true},
		"a repair of drift":          {page: embeds, built: "canary-2", present: "canary-3", mode: driver.Mode{Reapply: true, Preserve: true}},
		"a rollback":                 {page: embeds, built: "canary-2", present: "canary-3", mode: driver.Mode{RolledBack: true}},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.tool("npm", `[ "$1" = ci ] || { mkdir -p dist; `+c.page+" > dist/index.html; }")
			u := f.variant(variant{"dev", "VITE_KEY", ""})
			if !c.unnamed {
				drivertest.Wire(&u, drivertest.Stubs{Mentions: naming("VITE_KEY")})
			}
			u.Env = driver.Overrides{"VITE_KEY=" + c.built}
			first, _ := f.builds(u)
			if c.untagged {
				f.deleteTags()
			}
			u.Env, u.Mode, u.Previous.Recorded = driver.Overrides{"VITE_KEY=" + c.present}, c.mode, first.Artifacts
			d := vitebundle.New(f.options)
			second, err := d.Reconcile(t.Context(), u)
			wantRefusal(t, err, "/secretEnv", c.refusal)
			if err == nil && !document.Equal(first.Artifacts["frontend"], second.Artifacts["frontend"]) {
				t.Error("the reapply has changed the bundle")
			}
			if drift, err := d.Verify(t.Context(), u); err != nil || drift.Drifted != c.untagged {
				t.Errorf("want the registry unchanged, got %q, %v", drift.Text, err)
			}
			if log := f.log.String(); strings.Contains(log, "canary") {
				t.Errorf("the log has the secret:\n%s", log)
			}
		})
	}
}

func TestReapplyOfABundleWithAnInheritedVariable(t *testing.T) {
	t.Parallel()
	for variable, refusal := range map[string]string{"REACT_APP_MAPS_KEY": "KEY_VERSION", "REACT_APP_COMMIT": ""} {
		t.Run(variable, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.tool("npm", `[ "$1" = ci ] || { mkdir -p dist; echo "$`+variable+`" > dist/index.html; }`)
			u := f.variant(variant{"dev", "", ""})
			drivertest.Wire(&u, drivertest.Stubs{Mentions: naming(variable)})
			f.options.Env = append(f.options.Env, variable+"=canary-2")
			first, _ := f.builds(u)
			f.options.Env = append(f.options.Env, variable+"=canary-3")
			u.Mode, u.Previous.Recorded = driver.Mode{Reapply: true}, first.Artifacts
			_, err := vitebundle.New(f.options).Reconcile(t.Context(), u)
			wantRefusal(t, err, "/secretEnv", refusal)
		})
	}
}

// deleteTags deletes the tags of the fixture's repository, and leaves their bundles.
func (f *fixture) deleteTags() {
	f.t.Helper()
	repository, err := name.NewRepository(f.host + "/team/front")
	if err != nil {
		f.t.Fatal(err)
	}
	tags, err := remote.List(repository)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, tag := range tags {
		if err := remote.Delete(repository.Tag(tag)); err != nil {
			f.t.Fatal(err)
		}
	}
}
