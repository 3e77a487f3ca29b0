package schemacache

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// newUnpackedRoot returns a root that locks the package in a directory with the layout of a mirror. No setting names that directory yet.
func newUnpackedRoot(t *testing.T) (r *root, dir string) {
	t.Helper()
	dir = t.TempDir()
	r = newRoot(t, filepath.Join(dir, testAddress, "1.0.0", runtime.GOOS+"_"+runtime.GOARCH))
	writeFile(t, filepath.Join(r.mirror, "terraform-provider-cloud"), "program")
	r.lockFiles()
	return r, dir
}

// lockFiles locks the present files of the package.
func (r *root) lockFiles() {
	checksum, err := dirhash.HashDir(r.mirror, "", dirhash.Hash1)
	must(err)
	r.lock("1.0.0", checksum, "zh:b")
}

// configureMirror writes a CLI configuration with a filesystem mirror.
func (r *root) configureMirror(dir string) {
	file := filepath.Join(r.t.TempDir(), "rc")
	writeFile(r.t, file, fmt.Sprintf("provider_installation {\n  filesystem_mirror { path = %q }\n}\n", dir))
	r.Env = append(r.Env, "TF_CLI_CONFIG_FILE="+file)
}

func TestFirstInstallReusesAnUnpackedPackageThatTheLockFileAccepts(t *testing.T) {
	t.Parallel()
	type setUp func(r *root, dir string)
	inMirror := func(change func(*root)) setUp {
		return func(r *root, dir string) {
			r.configureMirror(dir)
			change(r)
		}
	}
	overrides := func(r *root) {
		writeFile(r.t, filepath.Join(r.Dir, ".terraformrc"), "provider_installation {\n  dev_overrides {}\n}\n")
		r.Env = append(r.Env, "HOME="+r.Dir)
	}
	for name, test := range map[string]struct {
		setUp  setUp
		reuses bool
		// hashes is the number of packages that Install hashes.
		hashes int
	}{
		"a mirror":                   {(*root).configureMirror, true, 1},
		"a plugin cache":             {func(r *root, dir string) { r.Env = append(r.Env, "TF_PLUGIN_CACHE_DIR="+dir) }, true, 1},
		"-plugin-dir":                {func(r *root, dir string) { r.Args = []string{"-plugin-dir=/missing", "-plugin-dir", dir} }, true, 1},
		"an empty plugin cache":      {inMirror(func(r *root) { r.Env = append(r.Env, "TF_PLUGIN_CACHE_DIR="+r.t.TempDir()) }), true, 1},
		"no setting":                 {func(*root, string) {}, false, 0},
		"-plugin-dir hides a mirror": {inMirror(func(r *root) { r.Args = []string{"-plugin-dir=/missing"} }), false, 0},
		"other files":                {inMirror(func(r *root) { must(r.changePackage()) }), false, 1},
		"one more file":              {inMirror(func(r *root) { writeFile(r.t, filepath.Join(r.mirror, "library"), "") }), false, 1},
		"a change during init":       {inMirror(func(r *root) { r.afterInit = r.changePackage }), false, 1},
		"another version":            {inMirror(func(r *root) { r.lock("2.0.0", r.lockedProviders()[0].Hashes...) }), false, 0},
		"only checksums of archives": {inMirror(func(r *root) { r.lock("1.0.0", "zh:b") }), false, 0},
		"a package of the Unit":      {inMirror(func(r *root) { r.Private = []string{filepath.Dir(r.mirror)} }), false, 0},
		"dev_overrides":              {inMirror(overrides), false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cache := &Cache{}
			r, dir := newUnpackedRoot(t)
			test.setUp(r, dir)
			committed, err := os.ReadFile(r.lockFile())
			must(err)
			r.mustInstall(cache)
			r.expect(string(committed), true)
			if (r.installs == 0) != test.reuses || len(cache.checksums) != test.hashes {
				t.Errorf("want reuse %t and %d hashes, got %d installations and %d", test.reuses, test.hashes, r.installs, len(cache.checksums))
			}
		})
	}
}

func TestInstallLeavesAnUnpackedPackageToAnOldRelease(t *testing.T) {
	t.Parallel()
	r, dir := newUnpackedRoot(t)
	r.configureMirror(dir)
	r.Version = versionOf("1.5.7")
	r.mustInstall(&Cache{})
	if r.installs != 1 {
		t.Errorf("want one installation, got %d", r.installs)
	}
}

// A cancelled context lets nothing be hashed, so only a remembered checksum can be accepted.
func TestAPackageIsHashedOnceUntilItChanges(t *testing.T) {
	t.Parallel()
	cache := &Cache{}
	r, _ := newUnpackedRoot(t)
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	expect := func(ctx context.Context, when string, want bool) {
		t.Helper()
		if _, got := cache.verify(ctx, findExecutable(r.mirror, "cloud"), r.lockedProviders()[0]); got != want {
			t.Errorf("%s: want accepted %t, got %t", when, want, got)
		}
	}
	expect(cancelled, "before it is hashed", false)
	r.lock("1.0.0", "h1:other")
	expect(t.Context(), "with another checksum", false)
	r.lockFiles()
	expect(cancelled, "after it was hashed for another lock file", true)
	must(r.changePackage())
	expect(t.Context(), "after a change", false)
}

func TestTheVersionIsAskedDuringOtherWork(t *testing.T) {
	t.Parallel()
	for version, wantStop := range map[string]bool{"1.15.5": false, "1.5.7": true} {
		m := testModule(t.TempDir())
		meeting := make(chan struct{})
		limited, cancel := context.WithTimeout(t.Context(), hosttest.Timeout)
		t.Cleanup(cancel)
		m.Version = func(ctx context.Context) (string, error) {
			select {
			case meeting <- struct{}{}:
			case <-ctx.Done():
			}
			return version, nil
		}
		new(Cache).AdmitDuring(limited, m, func(ctx context.Context) {
			select {
			case <-meeting:
			case <-ctx.Done():
			}
			if wantStop {
				<-ctx.Done()
			}
			if err := ctx.Err(); (err != nil) != wantStop || errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s: want the work to be stopped: %t, got %v", version, wantStop, err)
			}
		})
	}
}
