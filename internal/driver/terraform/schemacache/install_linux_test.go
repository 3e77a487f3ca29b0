package schemacache

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/dirhash"
)

// lockText returns a lock file in the tool's format.
func lockText(version string, hashes ...string) string {
	return fmt.Sprintf("provider %q {\n  version = %q\n  hashes = [\n    \"%s\",\n  ]\n}\n", testAddress, version, strings.Join(hashes, "\",\n    \""))
}

// A root is a module whose init links its locked provider from a mirror, unless the module has a package that the lock file accepts.
type root struct {
	Installation
	t      *testing.T
	mirror string
	// afterInit runs at the end of each init, and output is the text that init prints.
	afterInit func() error
	output    string
	// installs counts the inits that have installed the provider.
	installs int
}

func newMirror(t *testing.T) string {
	t.Helper()
	mirror := t.TempDir()
	writeFile(t, filepath.Join(mirror, "terraform-provider-cloud"), "program")
	return mirror
}

func newRoot(t *testing.T, mirror string) *root {
	t.Helper()
	r := &root{t: t, mirror: mirror, afterInit: func() error { return nil }}
	r.Module = testModule(t.TempDir())
	r.Init = r.init
	r.lock("1.0.0", "h1:a", "zh:b")
	return r
}

func (r *root) lock(version string, hashes ...string) {
	writeFile(r.t, r.lockFile(), lockText(version, hashes...))
}

func (r *root) init() (string, error) {
	entry := r.lockedProviders()[0]
	dir := r.packageDir(entry.Address, entry.Version)
	if hash, err := dirhash.HashDir(dir, "", dirhash.Hash1); err != nil || !slices.Contains(entry.Hashes, hash) {
		r.installs++
		if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(filepath.Dir(dir), 0o700), os.Symlink(r.mirror, dir)); err != nil {
			return "", err
		}
	}
	return r.output, r.afterInit()
}

func (r *root) mustInstall(c *Cache) {
	r.t.Helper()
	if err := c.Install(r.t.Context(), r.Installation); err != nil {
		r.t.Fatal(err)
	}
}

func (r *root) changePackage() error {
	return os.WriteFile(filepath.Join(r.mirror, "terraform-provider-cloud"), []byte("another program"), 0o600)
}

// expect checks the module's lock file and whether it has the provider, and that nothing else is left in its directory.
func (r *root) expect(lock string, hasProvider bool) {
	r.t.Helper()
	if got, err := os.ReadFile(r.lockFile()); err != nil || string(got) != lock {
		r.t.Errorf("want the lock file\n%s\ngot %v:\n%s", lock, err, got)
	}
	packages, _ := filepath.Glob(filepath.Join(r.providersDir(), testAddress, "*", "*"))
	if (len(packages) > 0) != hasProvider || len(installedProviders(r.Module)) != len(packages) {
		r.t.Errorf("want a provider: %t, got %q", hasProvider, packages)
	}
	if files, _ := os.ReadDir(r.Dir); slices.ContainsFunc(files, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".gitopsctr") }) {
		r.t.Errorf("want no copy of the lock file, got %v", files)
	}
}

func TestInstallReusesOnlyVerifiedPackages(t *testing.T) {
	t.Parallel()
	type change func(*root)
	setenv := func(entry string) change { return func(r *root) { r.Env = append(r.Env, entry) } }
	args := func(words ...string) change { return func(r *root) { r.Args = words } }
	lock := func(version string, hashes ...string) change { return func(r *root) { r.lock(version, hashes...) } }
	ownMirror := func(r *root) { writeFile(r.t, filepath.Join(r.Dir, "terraform.d", "plugins", "file"), "") }
	initialized := func(r *root) { writeFile(r.t, filepath.Join(r.providersDir(), "file"), "") }
	release := func(version string) change { return func(r *root) { r.Version = versionOf(version) } }
	for name, test := range map[string]struct {
		first, second change
		reuses        bool
	}{
		"the same lock file":             {reuses: true},
		"more checksums":                 {second: lock("1.0.0", "h1:other", "h1:a", "zh:b"), reuses: true},
		"other credentials":              {second: setenv("AWS_PROFILE=prod"), reuses: true},
		"the same CLI configuration":     {first: setenv("TF_CLI_CONFIG_FILE=/rc"), second: setenv("TF_CLI_CONFIG_FILE=/rc"), reuses: true},
		"the same -plugin-dir":           {first: args("-plugin-dir=/a", "-backend-config=k=1"), second: args("-plugin-dir=/a"), reuses: true},
		"another version":                {second: lock("2.0.0", "h1:a", "zh:b")},
		"another checksum":               {second: lock("1.0.0", "h1:other", "zh:b")},
		"fewer checksums":                {second: lock("1.0.0", "h1:a")},
		"only checksums of archives":     {first: lock("1.0.0", "zh:b")},
		"another CLI configuration":      {second: setenv("TF_CLI_CONFIG_FILE=/rc")},
		"a CLI configuration per module": {first: setenv("TF_CLI_CONFIG_FILE=rc"), second: setenv("TF_CLI_CONFIG_FILE=rc")},
		"another plugin cache":           {second: setenv("TF_PLUGIN_CACHE_DIR=/cache")},
		"another -plugin-dir":            {first: args("-plugin-dir", "/a"), second: args("-plugin-dir", "/b")},
		"a mirror in the module":         {second: ownMirror},
		"a package of the first Unit":    {first: func(r *root) { r.Private = []string{filepath.Dir(r.mirror)} }},
		"a first module with providers":  {first: initialized},
		"a second module with providers": {second: initialized},
		"dev_overrides":                  {first: func(r *root) { r.output = overridesWarning }},
		"a debugged second module":       {second: setenv("TF_LOG=debug")},
		"an old release":                 {first: release("1.5.7"), second: release("1.5.7")},
		"an untested release":            {first: release(untested), second: release(untested), reuses: true},
		"a package that has changed":     {second: func(r *root) { must(r.changePackage()) }},
		"a change during init":           {second: func(r *root) { r.afterInit = r.changePackage }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cache := &Cache{}
			mirror := newMirror(t)
			install := func(prepare change) *root {
				r := newRoot(t, mirror)
				if prepare != nil {
					prepare(r)
				}
				committed, err := os.ReadFile(r.lockFile())
				must(err)
				r.mustInstall(cache)
				r.expect(string(committed), true)
				return r
			}
			install(test.first)
			if installs := install(test.second).installs; (installs == 0) != test.reuses {
				t.Errorf("want reuse to be %t, got %d installations", test.reuses, installs)
			}
		})
	}
}

func TestInstallSharesNothingFromAFailedInit(t *testing.T) {
	t.Parallel()
	cache := &Cache{}
	first := newRoot(t, newMirror(t))
	first.afterInit = func() error { return errors.New("the checksum does not match") }
	if cache.Install(t.Context(), first.Installation) == nil {
		t.Error("want the error of init")
	}
	second := newRoot(t, first.mirror)
	second.mustInstall(cache)
	if second.installs != 1 {
		t.Errorf("want one installation, got %d", second.installs)
	}
}

func TestInstallKeepsTheResultOfInit(t *testing.T) {
	t.Parallel()
	committed := lockText("1.0.0", "h1:a", "zh:b")
	for name, test := range map[string]struct {
		written, wantLock string
		hasProvider       bool
	}{
		"an unused provider": {written: "# no providers\n", wantLock: "# no providers\n"},
		"another change": {written: "# new\n" + lockText("1.0.0", placeholderHash, "h1:a", "zh:b"),
			wantLock: "# new\n" + committed, hasProvider: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cache := &Cache{}
			mirror := newMirror(t)
			newRoot(t, mirror).mustInstall(cache)
			r := newRoot(t, mirror)
			r.afterInit = func() error {
				writeFile(t, r.lockFile(), test.written)
				return nil
			}
			r.mustInstall(cache)
			if r.installs != 0 {
				t.Errorf("want no installation, got %d", r.installs)
			}
			r.expect(test.wantLock, test.hasProvider)
		})
	}
}

func TestInstallKeepsALinkToASharedLockFile(t *testing.T) {
	t.Parallel()
	cache := &Cache{}
	first := newRoot(t, newMirror(t))
	first.mustInstall(cache)
	r := newRoot(t, first.mirror)
	must(errors.Join(os.Remove(r.lockFile()), os.Symlink(first.lockFile(), r.lockFile())))
	r.afterInit = func() error {
		first.expect(lockText("1.0.0", "h1:a", "zh:b"), true)
		return nil
	}
	r.mustInstall(cache)
	if target, err := os.Readlink(r.lockFile()); target != first.lockFile() || r.installs != 0 {
		t.Errorf("want the link and no installation, got %q, %v and %d", target, err, r.installs)
	}
}

// Each tool misbehaves only while it has a placeholder.
func TestInstallRepeatsAnInitThatMishandlesAPlaceholder(t *testing.T) {
	t.Parallel()
	committed := lockText("1.0.0", "h1:a", "zh:b")
	extended := lockText("1.0.0", placeholderHash, "h1:a", "zh:b")
	writes := func(lock string) func(*root) error {
		return func(r *root) error { return os.WriteFile(r.lockFile(), []byte(lock), 0o600) }
	}
	for name, misbehave := range map[string]func(*root) error{
		"it fails":                             func(*root) error { return errors.New("the package has no program") },
		"it fails after writing the lock file": func(r *root) error { return errors.Join(writes("# empty")(r), errors.New("failed")) },
		"it indents the lock file otherwise":   writes(strings.ReplaceAll(extended, "    ", "\t")),
		"it adds another kind of checksum":     writes(lockText("1.0.0", placeholderHash, "h1:a", "h2:empty", "zh:b")),
		"it keeps only the matching checksum":  writes(lockText("1.0.0", placeholderHash)),
		"it writes another syntax":             writes(strings.Replace(extended, "provider", "plugin", 1)),
		"it removes the lock file":             func(r *root) error { return os.Remove(r.lockFile()) },
		"it records the checksum elsewhere": func(r *root) error {
			return os.WriteFile(filepath.Join(r.providersDir(), "verified.json"), []byte(placeholderHash), 0o600)
		},
		"it writes into the package": func(r *root) error {
			return os.WriteFile(filepath.Join(r.packageDir(testAddress, "1.0.0"), ".verified"), nil, 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cache := &Cache{}
			r := newRoot(t, newMirror(t))
			newRoot(t, r.mirror).mustInstall(cache)
			r.afterInit = func() error {
				if r.installs > 0 {
					return nil
				}
				return misbehave(r)
			}
			r.mustInstall(cache)
			if r.installs != 1 {
				t.Errorf("want one native installation, got %d", r.installs)
			}
			r.expect(committed, true)
		})
	}
}

func TestInstallReportsTheNativeErrorUnlessItIsCancelled(t *testing.T) {
	t.Parallel()
	for cancelled, want := range map[bool]string{false: "installations: 1", true: "installations: 0"} {
		cache := &Cache{}
		r := newRoot(t, newMirror(t))
		newRoot(t, r.mirror).mustInstall(cache)
		ctx, cancel := context.WithCancel(t.Context())
		t.Cleanup(cancel)
		r.afterInit = func() error {
			if cancelled {
				cancel()
			}
			return fmt.Errorf("installations: %d", r.installs)
		}
		if err := cache.Install(ctx, r.Installation); fmt.Sprint(err) != want {
			t.Errorf("want %q, got %v", want, err)
		}
		r.expect(lockText("1.0.0", "h1:a", "zh:b"), !cancelled)
	}
}
