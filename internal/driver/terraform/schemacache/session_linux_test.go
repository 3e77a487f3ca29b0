package schemacache

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// processes returns the tool and the provider of a line of callProviders.
func processes(t *testing.T, line string) (tool, provider int) {
	t.Helper()
	if _, err := fmt.Sscanf(line, "OK %d %d", &tool, &provider); err != nil {
		t.Fatalf("want a provider's answer, got %q", line)
	}
	return tool, provider
}

func TestEachConnectionGetsItsOwnProvider(t *testing.T) {
	t.Parallel()
	m, cache := newModule(t, ""), newCache(t)
	install(t, m, "2.0.0", "tcp") // not the locked version
	lines, err := plan(t, cache.Open(t.Context(), m), toolCommand(m, "a:ConfigureProvider", "b:ConfigureProvider", "a:StopProvider"))
	if err != nil || len(lines) != 3 {
		t.Fatal(lines, err)
	}
	if lines[0] == lines[1] || lines[0] != lines[2] {
		t.Errorf("want one process per connection, got %q", lines)
	}
	for _, line := range lines {
		tool, provider := processes(t, line)
		if want := fmt.Sprintf("OK %d %d %d %s north -rwx------ reattach=", tool, provider, tool, m.Dir); line != want {
			t.Errorf("want %q, got %q", want, line)
		}
		if !platform.Gone(provider) {
			t.Errorf("provider %d outlived the step", provider)
		}
	}
	if left, _ := os.ReadDir(cache.Dir); len(left) > 0 {
		t.Errorf("sockets are left: %v", left)
	}
}

func TestOneConnectionInheritsTheProviderOfAValidator(t *testing.T) {
	t.Parallel()
	const validate, prepare, configure = ":ValidateResourceConfig", ":ValidateProviderConfig", ":ConfigureProvider"
	for name, test := range map[string]struct {
		calls []string
		// want numbers the processes that answer the calls, in the order of their first answers.
		want []int
	}{
		"a plan":                     {[]string{"v" + prepare, "v" + validate, "a" + prepare, "a" + configure, "a" + validate}, []int{0, 0, 0, 0, 0}},
		"configured at once":         {[]string{"v" + validate, "a" + configure, "a:Describe"}, []int{0, 0, 0}},
		"two aliases":                {[]string{"v" + validate, "a" + prepare, "b" + prepare, "b" + configure, "a" + configure}, []int{0, 0, 1, 1, 0}},
		"two validators":             {[]string{"v" + validate, "w" + validate, "v" + validate, "a" + configure, "a:Describe"}, []int{0, 0, 0, 0, 0}},
		"a configured provider":      {[]string{"a" + configure, "a" + validate, "b" + prepare}, []int{0, 0, 1}},
		"one that is yet to be used": {[]string{"a" + prepare, "b" + prepare}, []int{0, 1}},
		"a stopped validator":        {[]string{"a" + prepare, "v" + validate, "a" + configure, "b" + prepare}, []int{0, 1, 0, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModule(t, "")
			lines, err := plan(t, newCache(t).Open(t.Context(), m), toolCommand(m, test.calls...))
			if err != nil {
				t.Fatal(lines, err)
			}
			var started, got []int
			for _, line := range lines {
				_, provider := processes(t, line)
				if !slices.Contains(started, provider) {
					started = append(started, provider)
				}
				got = append(got, slices.Index(started, provider))
				if !platform.Gone(provider) {
					t.Errorf("provider %d outlived the step", provider)
				}
			}
			if !slices.Equal(test.want, got) {
				t.Errorf("want the processes %v, got %v", test.want, got)
			}
		})
	}
}

func TestSchemaIsLoadedOncePerPackageAndEnvironment(t *testing.T) {
	t.Parallel()
	m, cache := newModule(t, ""), newCache(t)
	load := func(env ...string) {
		unit := m
		unit.Env = slices.Concat(m.Env, env)
		lines, err := plan(t, cache.Open(t.Context(), unit), toolCommand(unit, "a:GetProviderSchema", "a:GetResourceIdentitySchemas"))
		if err != nil || !strings.HasPrefix(lines[0], "OK") || !strings.HasPrefix(lines[1], "Unimplemented") {
			t.Error(lines, err)
		}
	}
	expect := func(when string, want int) {
		t.Helper()
		if loads, _ := os.ReadFile(filepath.Join(m.Dir, "loads")); len(loads) != want {
			t.Errorf("%s: want %d loads, got %d", when, want, len(loads))
		}
	}
	var units sync.WaitGroup
	for i := range 3 {
		units.Go(func() { load("TF_VAR_unit=" + strconv.Itoa(i)) })
	}
	units.Wait()
	expect("concurrent Units", 1)
	load("REGION=south")
	expect("another environment", 2)
	install(t, m, "1.0.0", "rebuilt")
	load()
	expect("other content with the same version", 3)
}

func TestLeftAlone(t *testing.T) {
	t.Parallel()
	version := func(v string) func(*Module, *Cache) {
		return func(m *Module, _ *Cache) { m.Version = versionOf(v) }
	}
	variable := func(entry string) func(*Module, *Cache) {
		return func(m *Module, _ *Cache) { m.Env = append(m.Env, entry) }
	}
	for name, test := range map[string]struct {
		variant string
		change  func(*Module, *Cache)
	}{
		"a provider that needs its schema call":  {variant: "needs schema call"},
		"a schema with diagnostics":              {variant: "warns"},
		"a provider on TCP":                      {variant: "tcp"},
		"a socket outside the private directory": {variant: "public socket"},
		"a small schema":                         {change: func(_ *Module, c *Cache) { c.MinSize = DefaultMinSize }},
		"no directory for sockets":               {change: func(_ *Module, c *Cache) { c.Dir += "/missing" }},
		"TF_LOG":                                 {change: variable("TF_LOG=debug")},
		"TF_LOG_PROVIDER":                        {change: variable("TF_LOG_PROVIDER=debug")},
		"TF_REATTACH_PROVIDERS":                  {change: variable("TF_REATTACH_PROVIDERS=the-user's")},
		"an older tool":                          {change: version("1.10.5")},
		"another major version":                  {change: version("2.0.0")},
		"an untested release with encryption":    {change: version(untested)},
		"a prerelease":                           {change: version("1.15.0-rc1")},
		"a wrapper script":                       {change: func(m *Module, _ *Cache) { m.Tool.Path = installedProviders(*m)[0].executable }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, cache := newModule(t, test.variant), newCache(t)
			changed := m
			if test.change != nil {
				test.change(&changed, cache)
			}
			lines, err := plan(t, cache.Open(t.Context(), changed), toolCommand(m, "a:Describe"))
			if err != nil || lines[0] != "native" {
				t.Errorf("want a native run, got %q and %v", lines, err)
			}
		})
	}
}

// In all these cases the tool itself exits with 0.
func TestFailureRepeatsTheStepNatively(t *testing.T) {
	t.Parallel()
	behind := func(script string) func(*testing.T, Module) driver.Command {
		return func(t *testing.T, m Module) driver.Command {
			command := toolCommand(m, "a:GetProviderSchema")
			command.Path = filepath.Join(m.Dir, "shim")
			gittest.Program(t, command.Path, "#!/bin/sh\n"+fmt.Sprintf(script, m.Tool.Path))
			return command
		}
	}
	for name, test := range map[string]struct {
		command func(*testing.T, Module) driver.Command
		want    string
	}{
		"the provider crashes": {func(_ *testing.T, m Module) driver.Command { return toolCommand(m, "a:Crash") }, "Crash of " + testAddress},
		"a stopped validator is called": {func(_ *testing.T, m Module) driver.Command {
			return toolCommand(m, "a:ValidateResourceConfig", "b:ConfigureProvider", "a:Describe")
		}, "the provider was stopped"},
		"a validator and its heir are configured": {func(_ *testing.T, m Module) driver.Command {
			return toolCommand(m, "a:ValidateResourceConfig", "b:ValidateProviderConfig", "a:ConfigureProvider")
		}, "configured after it has validated"},
		"the package changes after init": {func(t *testing.T, m Module) driver.Command {
			writeFile(t, filepath.Join(packageDir(m, "1.0.0"), "library"), "new")
			return toolCommand(m, "a:Describe")
		}, "changed after init"},
		"a shim changes the environment": {behind(`REGION=south exec %q "$@"`), "a wrapper changed"},
		"a child of the tool calls":      {behind(`%q "$@"; true`), "another process"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModule(t, "")
			session := newCache(t).Open(t.Context(), m)
			if _, err := plan(t, session, toolCommand(m, "a:GetProviderSchema")); err != nil {
				t.Fatal(err)
			}
			command := test.command(t, m)
			if _, err := plan(t, session, command); !errors.Is(err, ErrRepeat) || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want ErrRepeat with %q, got %v", test.want, err)
			}
			if lines, err := plan(t, session, command); err != nil || lines[0] != "native" {
				t.Errorf("want a native run, got %q and %v", lines, err)
			}
		})
	}
}

type cancellingLog struct {
	lines  []string
	cancel func()
}

func (l *cancellingLog) Write(line []byte) (int, error) {
	l.lines = append(l.lines, string(line))
	l.cancel()
	return len(line), nil
}

func TestStopReachesTheProviderAfterCancellation(t *testing.T) {
	t.Parallel()
	m := newModule(t, "")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	log := &cancellingLog{cancel: cancel}
	command := toolCommand(m, "a:ConfigureProvider", "wait", "a:StopProvider")
	command.Log = log
	err := newCache(t).Open(ctx, m).Plan(ctx, command, driver.Command{}, "")
	if err != nil || len(log.lines) != 2 || log.lines[0] != log.lines[1] {
		t.Fatalf("want two answers of one provider, got %q and %v", log.lines, err)
	}
	if _, provider := processes(t, log.lines[1]); !platform.Gone(provider) {
		t.Errorf("provider %d outlived the step", provider)
	}
}

func TestProviderEndsWithAKilledRun(t *testing.T) {
	t.Parallel()
	m := newModule(t, "")
	run := exec.CommandContext(t.Context(), m.Tool.Path, "run", m.Dir, newCache(t).Dir)
	output, err := run.StdoutPipe()
	if err := errors.Join(err, run.Start()); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(output).ReadString('\n')
	_ = run.Process.Kill()
	_ = run.Wait()
	tool, provider := processes(t, line)
	defer platform.KillGroup(tool)
	if err := hosttest.AwaitExit(30*time.Second, func(p hosttest.Process) bool { return p.PID == provider }); err != nil {
		t.Error(err)
	}
}

func TestTypesAreFoundInEveryFile(t *testing.T) {
	t.Parallel()
	m := testModule(t.TempDir())
	for name, text := range map[string]string{
		"main.tf":                         "moved {\n  from = module.m.in_moved.a\n}\nresource in_bare a {}\nresource \"in\\u005fescape\" \"a\" {}",
		"main.tofu":                       `check "c" { data "in_tofu" "a" {} }`,
		"a_override.tf.json":              `{"import":[{"to":"in_json.a"}]}`,
		"README.md":                       "unused",
		".terraform/modules/modules.json": `{"Modules": [{"Key": "", "Dir": "."}, {"Key": "m", "Dir": ".terraform/modules/m"}]}`,
		".terraform/modules/m/a.tf":       "# unused_not in_child",
	} {
		writeFile(t, filepath.Join(m.Dir, name), text)
	}
	used := []string{"in_moved", "in_bare", "in_escape", "in_tofu", "in_json", "in_child"}
	finder := newTypeFinder(typeSet{"unused": true})
	for _, name := range used {
		finder.wanted[name] = true
	}
	if err := m.eachSource(finder.scanSource); err != nil || finder.found["unused"] || len(finder.found) != len(used) {
		t.Errorf("want %v, got %v and %v", used, finder.found, err)
	}
}

func TestOnlyResourcesAndDataSourcesAreOmitted(t *testing.T) {
	t.Parallel()
	const providerMeta, functions, ephemeralResources, actions, unknown = 5, 7, 8, 11, 99
	kept := slices.Concat(typeField(resourceSchemasField, "used"), typeField(resourceSchemasField, "größe"), typeField(providerMeta, "other"),
		typeField(functions, "other"), typeField(ephemeralResources, "other"), typeField(actions, "other"), typeField(unknown, "other"))
	s, err := parseSchema(slices.Concat(typeField(resourceSchemasField, "other"), kept, typeField(dataSourceSchemasField, "other"),
		typeField(listResourceSchemasField, "other")), slices.Concat(typeField(identitySchemasField, "used"), typeField(identitySchemasField, "other")))
	if err != nil {
		t.Fatal(err)
	}
	omitted := typeSet{"other": true, "größe": true}
	if got := messageWithout(s.fields, omitted).ProtoReflect().GetUnknown(); string(got) != string(kept) {
		t.Errorf("schema: want %q, got %q", kept, got)
	}
	if got := messageWithout(s.identities, omitted).ProtoReflect().GetUnknown(); string(got) != string(typeField(identitySchemasField, "used")) {
		t.Errorf("identities: got %q", got)
	}
}

func TestAShimIsDetectedBeforeThePlan(t *testing.T) {
	t.Parallel()
	for target, wantOff := range map[string]bool{"mise": true, "aqua-proxy": true, "terraform_1.11.4": false, "tofu": false} {
		t.Run(target, func(t *testing.T) {
			m, dir := newModule(t, ""), t.TempDir()
			gittest.Write(t, filepath.Join(dir, target), "\x7fELF")
			m.Tool.Path = filepath.Join(dir, "terraform")
			if err := os.Symlink(target, m.Tool.Path); err != nil {
				t.Fatal(err)
			}
			reason := ""
			m.Off = func(text string) { reason = text }
			off := newCache(t).Open(t.Context(), m) == nil
			if off != wantOff || strings.Contains(reason, "is a shim") != wantOff {
				t.Errorf("want off = %t, got %t with the reason %q", wantOff, off, reason)
			}
		})
	}
}
