package terraform_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestFirstInitReusesARestoredProvider(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		mirror := newNetworkMirror(t)
		source := requireProvider("null") + `resource "null_resource" "a" {}`
		for name, lock := range map[string]string{"this platform": mirror.lock, "another platform": mirror.foreignLock} {
			t.Run(name, func(t *testing.T) {
				files := map[string]string{"main.tf": backendBlock + source, tools.LockFile: lock}
				kept := t.TempDir()
				// job returns a driver that has only the downloads of earlier jobs, and its plugin cache.
				job := func() (*terraform.Driver, string) {
					plugins := t.TempDir()
					return newDriver(t, func(o *terraform.Options) {
						o.Tool, o.PluginCacheDir, o.Cache = tool, plugins, cache.Dir(kept)
						o.Schemas = &schemacache.Cache{Dir: socketDir(t), TreatAsUntested: triesNewTools()}
						o.Env = slices.Concat(o.Env, mirror.env)
					}), plugins
				}
				first, _ := job()
				initialize(t, first, files)

				second, plugins := job()
				mirror.sent.Store(0)
				f := newFixture(t, files)
				mustReconcile(t, second, f.with(plainSpec))
				version := regexp.MustCompile(`version = "(.*)"`).FindStringSubmatch(lock)[1]
				if reusedProviders(f.Log) != "null v"+version || f.resources() != 1 || mirror.sent.Load() != 0 {
					t.Errorf("want one resource from the restored provider:\n%s", f.Log)
				}

				ran := filepath.Join(t.TempDir(), "ran")
				program := onlyFile(t, plugins, "*/*/*/*/*/terraform-provider-*")
				if err := os.Remove(program); err != nil {
					t.Fatal(err)
				}
				gittest.Program(t, program, "#!/bin/sh\ntouch "+ran+"\n")
				f = newFixture(t, files)
				plan, err := second.Plan(t.Context(), f.with(plainSpec))
				if err != nil || !strings.Contains(plan.Text, "null_resource.a will be created") || fileExists(ran) {
					t.Errorf("want a plan without the changed package, got %v:\n%s", err, f.Log)
				}
			})
		}
	})
}
