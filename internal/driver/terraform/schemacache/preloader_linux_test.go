package schemacache

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// newPreloadedRoot returns a root with a Preloader, whose provider is a variant of serveProvider. It has not been verified.
func newPreloadedRoot(t *testing.T, variant string, size int64) *root {
	t.Helper()
	r := newRoot(t, t.TempDir())
	executable := filepath.Join(r.mirror, "terraform-provider-cloud")
	gittest.Program(t, executable, fmt.Sprintf("#!/bin/sh\nexec %q provider %q\n", r.Tool.Path, variant))
	must(os.Truncate(executable, size))
	r.Preloader = NewPreloader(t.Context())
	t.Cleanup(r.Preloader.Close)
	return r
}

// restore verifies the package with the given result.
func (r *root) restore(checksum string) {
	r.Restored.Verify(r.lockedProviders()[0], r.mirror, func() string { return checksum })
}

// loads returns how often the provider was asked for its schema.
func (r *root) loads() int {
	log, _ := os.ReadFile(filepath.Join(r.Dir, "loads"))
	return len(log)
}

// installDuringLoad runs an init that ends only after the provider was asked for its schema.
func (r *root) installDuringLoad(c *Cache) {
	r.t.Helper()
	r.restore("h1:a")
	r.afterInit = func() error {
		hosttest.Await(r.t, "the schema call", func() bool { return r.loads() > 0 })
		return nil
	}
	r.mustInstall(c)
}

func TestThePlanTakesTheSchemaThatBeganToLoadDuringInit(t *testing.T) {
	t.Parallel()
	for closed, wantLoads := range map[bool]int{false: 1, true: 2} {
		r, cache := newPreloadedRoot(t, "slow schema", largeExecutable), newCache(t)
		r.installDuringLoad(cache)
		if closed {
			r.Preloader.Close()
			if left, _ := os.ReadDir(cache.Dir); len(left) > 0 {
				t.Errorf("the load has outlived Close: %v", left)
			}
		}
		writeFile(t, filepath.Join(r.Dir, proceedFile), "")
		lines, err := plan(t, cache.Open(t.Context(), r.Module), toolCommand(r.Module, "a:GetProviderSchema"))
		if err != nil || lines[0] == "native" || r.loads() != wantLoads {
			t.Errorf("closed = %t: want a cached plan after %d loads, got %q and %v after %d", closed, wantLoads, lines, err, r.loads())
		}
	}
}

func TestOnlyALargeVerifiedProviderIsPreloaded(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		size      int64
		checksum  string
		change    func(*root)
		wantLoads int
	}{
		"large and verified":         {size: largeExecutable, checksum: "h1:a", wantLoads: 1},
		"small":                      {size: 1 << 10, checksum: "h1:a"},
		"rejected":                   {size: largeExecutable},
		"verified by another lock":   {size: largeExecutable, checksum: "h1:other"},
		"changed after verification": {size: largeExecutable, checksum: "h1:a", change: func(r *root) { writeFile(r.t, filepath.Join(r.mirror, "library"), "") }},
		"an old release":             {size: largeExecutable, checksum: "h1:a", change: func(r *root) { r.Version = versionOf("1.5.7") }},
		"untested and encrypted":     {size: largeExecutable, checksum: "h1:a", change: func(r *root) { r.Version = versionOf(untested) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newPreloadedRoot(t, "", test.size)
			r.restore(test.checksum)
			if test.change != nil {
				test.change(r)
			}
			r.mustInstall(newCache(t))
			r.Preloader.loads.Wait()
			if r.loads() != test.wantLoads {
				t.Errorf("want %d loads, got %d", test.wantLoads, r.loads())
			}
		})
	}
}
