package schemacache

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const untested = "1.99.0"

func versionOf(version string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return version, nil }
}

const (
	diskSource = `resource "cloud_disk" "a" {}`
	diskState  = `{"version": 4, "resources": [{"type": "cloud_disk"}]}`
)

// A release is a tool that plans a cloud_disk. Its zero value behaves as the tested releases do.
type release struct {
	// steps are further steps of callProviders.
	steps []string
	// pull are the steps of the command that prints the state, after it has printed it.
	pull []string
	// saved replaces files of the saved plan. An empty text removes one.
	saved map[string]string
}

func diskModule(t *testing.T, version string) Module {
	t.Helper()
	m := newModule(t, "")
	m.Version = versionOf(version)
	m.Encrypted = false
	writeFile(t, filepath.Join(m.Dir, "main.tf"), diskSource)
	return m
}

// plan runs the release, and reports whether it ran without the cache.
func (r release) plan(t *testing.T, s *Session, m Module) (native bool, err error) {
	t.Helper()
	saved := map[string]string{"tfconfig/m-/main.tf": diskSource, "tfstate-prev": diskState, ".terraform.lock.hcl": lockText("1.0.0", "h1:x")}
	maps.Copy(saved, r.saved)
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range saved {
		if text == "" {
			continue
		}
		entry, err := w.Create(name)
		must(err)
		_, err = entry.Write([]byte(text))
		must(err)
	}
	must(w.Close())
	file := filepath.Join(t.TempDir(), "plan")
	writeFile(t, file, archive.String())

	var output strings.Builder
	command := toolCommand(m, append([]string{"a:GetProviderSchema", "a:ConfigureProvider"}, r.steps...)...)
	command.Log = &output
	err = s.Plan(t.Context(), command, toolCommand(m, append([]string{"say " + diskState}, r.pull...)...), file)
	return output.String() == "native\n", err
}

func TestAnUntestedReleaseIsServedWhileItBehaves(t *testing.T) {
	t.Parallel()
	does := func(step string) release { return release{steps: []string{step}} }
	saves := func(name, text string) release { return release{saved: map[string]string{name: text}} }
	for name, test := range map[string]struct {
		release release
		// cause is the reason for a native plan, and wholeRun reports that the other Units do not try the cache either.
		cause    string
		wholeRun bool
	}{
		"like the tested ones":          {},
		"a new call":                    {release: does("a:Describe=argument")},
		"a new file in the plan":        {release: saves("tfschemas", "unlike cloud_net")},
		"arguments for the schema":      {does("b:GetProviderSchema=capabilities"), "the request has arguments", true},
		"aliases share a connection":    {does("a:ConfigureProvider"), "configured twice", true},
		"a warning about reattaching":   {does("say Warning: providers are set by " + reattachVariable), reattachVariable, false},
		"an error in other words":       {does("fail Incomplete provider"), "may depend on it", false},
		"no configuration in the plan":  {saves("tfconfig/m-/main.tf", ""), "configuration", true},
		"an encoded configuration":      {saves("tfconfig/m-/main.tf", "cmVzb3VyY2U="), "configuration", true},
		"a new kind of file":            {saves("tfconfig/m-/more.tfx", "net a"), "configuration", true},
		"no state in the plan":          {saves("tfstate-prev", ""), "state", true},
		"an encoded state":              {saves("tfstate-prev", "eyJ2ZXJzaW9u"), "state", true},
		"another version of the state":  {saves("tfstate-prev", strings.Replace(diskState, "4", "5", 1)), "state", true},
		"resources in another file":     {saves("tfstate-prev", `{"version": 4, "resources": []}`), "none of the types", false},
		"a type that was not pulled":    {saves("tfstate-prev", strings.Replace(diskState, "disk", "net", 1)), "the schema of cloud_net", false},
		"no lock for a served provider": {saves(".terraform.lock.hcl", "# empty"), "does not lock", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, cache := diskModule(t, untested), newCache(t)
			announced := false
			cache.Announce = func(string) { announced = true }
			session := cache.Open(t.Context(), m)
			native, err := test.release.plan(t, session, m)
			if announced != test.wholeRun {
				t.Errorf("want an announcement: %t, got %t", test.wholeRun, announced)
			}
			if test.cause == "" {
				if native || err != nil {
					t.Errorf("want a cached plan, got native = %t and %v", native, err)
				}
				return
			}
			if !errors.Is(err, ErrRepeat) || !strings.Contains(err.Error(), test.cause) {
				t.Fatalf("want ErrRepeat with %q, got %v", test.cause, err)
			}
			if native, err := test.release.plan(t, session, m); !native || err != nil {
				t.Errorf("want a native repetition, got native = %t and %v", native, err)
			}
			if native, _ := test.release.plan(t, cache.Open(t.Context(), m), m); native != test.wholeRun {
				t.Errorf("want the next Unit to be native: %t, got %t", test.wholeRun, native)
			}
		})
	}
}

func TestAnUntestedReleaseNeedNotAnnounceDevOverrides(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"named", ".terraformrc", ".tofurc", ".terraform.d/a.tfrc.json", "config/opentofu/tofurc", "config/opentofu/a.tfrc"} {
		m := diskModule(t, untested)
		m.Env = append(m.Env, "HOME="+m.Dir, "XDG_CONFIG_HOME="+filepath.Join(m.Dir, "config"), "TF_CLI_CONFIG_FILE=named")
		for block, wantOff := range map[string]bool{"dev_overrides": true, "direct": false} {
			writeFile(t, filepath.Join(m.Dir, file), "provider_installation {\n"+block+" {}\n}")
			if off := newCache(t).Open(t.Context(), m) == nil; off != wantOff {
				t.Errorf("%s in %s: want off = %t, got %t", block, file, wantOff, off)
			}
		}
	}
}

func TestALostCacheIsAnnouncedOncePerRun(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		version string
		change  func(*Module)
		small   bool
		want    string
	}{
		"an old release": {version: "1.10.5", want: "1.10.5 is not a final 1.x release"},
		"a prerelease":   {version: "1.16.0-rc1", want: "1.16.0-rc1 is not a final 1.x release"},
		"encryption":     {version: untested, change: func(m *Module) { m.Encrypted = true }, want: "encrypted plans"},
		"a wrapper":      {change: func(m *Module) { m.Tool.Path = m.lockFile() }, want: "is a wrapper script"},
		"a shim": {want: "is a shim", change: func(m *Module) {
			shim := filepath.Join(m.Dir, "terraform")
			must(os.Symlink(m.Tool.Path, shim))
			m.Tool.Path = shim
		}},
		"a small provider":    {version: "1.10.5", small: true},
		"the user's setting":  {version: "1.10.5", change: func(m *Module) { m.Env = append(m.Env, "TF_LOG=debug") }},
		"an untested release": {version: untested},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, cache := diskModule(t, test.version), newCache(t)
			if !test.small {
				must(os.Truncate(installedProviders(m)[0].executable, largeExecutable))
			}
			changed := m
			if test.change != nil {
				test.change(&changed)
			}
			for unit, want := range []string{test.want, ""} {
				var log strings.Builder
				cache.Announce = func(message string) { log.WriteString(message) }
				_, err := release{}.plan(t, cache.Open(t.Context(), changed), m)
				if got := log.String(); err != nil || !strings.Contains(got, want) || (got == "") != (want == "") {
					t.Errorf("Unit %d: want %q in the log, got %q and %v", unit, want, got, err)
				}
			}
		})
	}
}
