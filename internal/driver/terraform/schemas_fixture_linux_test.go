package terraform_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// repeated is in the log if the cache has failed.
const repeated = "Running again"

// withCacheTools runs a test of the schema cache with the named tools, and in a full run with all.
func withCacheTools(t *testing.T, names []installedTool, test func(t *testing.T, tool string)) {
	t.Helper()
	withTools(t, allToolsIfFull(t, names...), func(t *testing.T, tool string) {
		if version := toolVersion(t, tool); !schemacache.Supports(version) {
			hosttest.Missing(t, "the schema cache is off for %s %s", tool, version)
		}
		test(t, tool)
	})
}

// The tools of a test of the schema cache. It needs both products if the rule depends on their behaviour or their output.
var (
	bothProducts  = []installedTool{openTofu, currentTerraform}
	onlyOpenTofu  = []installedTool{openTofu}
	onlyTerraform = []installedTool{currentTerraform}
)

// triesNewTools reports whether the tests treat every tool as an untested release.
func triesNewTools() bool { return os.Getenv("GITOPSCTR_TEST_NEWEST_TOOLS") == "true" }

// isUntested reports whether the cache of a cacheFixture treats a tool as an untested release.
func isUntested(t *testing.T, tool string) bool {
	t.Helper()
	return triesNewTools() || schemacache.IsUntested(tools.At(nil, tool).Product, toolVersion(t, tool))
}

// A cacheFixture is a Unit with two drivers that differ only in the schema cache.
type cacheFixture struct {
	*fixture
	native, cached *terraform.Driver
	cache          *schemacache.Cache
	spec           string
	// starts is the log of the providers of recordingMirror.
	starts string
}

func newCacheFixture(t *testing.T, tool string, minSize int, files map[string]string, env ...string) *cacheFixture {
	t.Helper()
	f := &cacheFixture{fixture: newFixture(t, files), spec: plainSpec, starts: filepath.Join(t.TempDir(), "starts")}
	with := func(cache *schemacache.Cache) *terraform.Driver {
		return newDriver(t, func(o *terraform.Options) {
			o.Tool = tool
			o.Schemas = cache
			o.Env = slices.Concat(o.Env, env, []string{"STARTS=" + f.starts})
		})
	}
	f.native = with(nil)
	f.cache = &schemacache.Cache{Dir: socketDir(t), MinSize: minSize, TreatAsUntested: triesNewTools()}
	f.cached = with(f.cache)
	return f
}

func socketDir(t *testing.T) string {
	t.Helper()
	sockets, err := os.MkdirTemp("", "") //nolint:usetesting // the path of t.TempDir is too long for sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(sockets) })
	return sockets
}

// recordingMirror returns a mirror of scripts that log their start and then become a real provider. packages maps the
// TYPE/VERSION of a script to the type of its real provider.
func recordingMirror(t *testing.T, packages map[string]string) string {
	t.Helper()
	mirror := t.TempDir()
	for name, actual := range packages {
		found, _ := filepath.Glob(filepath.Join(providerMirror(t), "registry.terraform.io/hashicorp", actual, "*/*/terraform-provider-*"))
		if len(found) == 0 {
			t.Fatalf("the mirror has no provider %s", actual)
		}
		dir := filepath.Join(mirror, "registry.terraform.io/hashicorp", name, runtime.GOOS+"_"+runtime.GOARCH)
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		gittest.Program(t, filepath.Join(dir, "terraform-provider-"+filepath.Dir(name)), fmt.Sprintf(`#!/bin/sh
by=native; [ $PPID != %d ] || by=cached
group=$(cut -d' ' -f5 /proc/$$/stat)
echo $$ $by $(tr '\0' '\n' < /proc/$group/cmdline | sed -n 2p | grep -x '[a-z]*' || echo schema) >> "$STARTS"
exec %q
`, os.Getpid(), found[0]))
	}
	return mirror
}

// A providerStart is one line of the log of recordingMirror.
type providerStart struct {
	pid int
	// by is "native" or "cached", and the subcommand of the process group's leader or "schema".
	by string
}

func (f *cacheFixture) providerStarts() (starts []providerStart) {
	log, _ := os.ReadFile(f.starts)
	for line := range strings.Lines(string(log)) {
		pid, by, _ := strings.Cut(strings.TrimSpace(line), " ")
		number, _ := strconv.Atoi(pid)
		starts = append(starts, providerStart{number, by})
	}
	return starts
}

// expectStarts checks who has started providers since the last reset, and that all of them have ended.
func (f *cacheFixture) expectStarts(want ...string) {
	f.t.Helper()
	var got []string
	for _, start := range f.providerStarts() {
		got = append(got, start.by)
		if strings.HasPrefix(start.by, "cached") && !platform.Gone(start.pid) {
			f.t.Errorf("provider %d outlived its step", start.pid)
		}
	}
	if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
		f.t.Errorf("starts of providers (-want +got):\n%s\n%s", diff, f.Log)
	}
}

// fresh returns the Unit as in a new checkout, and resets the logs.
func (f *cacheFixture) fresh() driver.Unit {
	f.t.Helper()
	for _, path := range []string{f.starts, ".terraform", tools.LockFile, tgrun.CacheDir} {
		if err := os.RemoveAll(platform.Absolute(f.Module, path)); err != nil {
			f.t.Fatal(err)
		}
	}
	f.Log = &transcript{}
	f.unit.Log = f.Log
	return f.with(f.spec)
}

// A shownPlan is a Reviewer that keeps the JSON of a plan.
type shownPlan struct {
	drivertest.NoLosses
	Plan driver.Plan
	JSON map[string]any
}

func (s *shownPlan) Review(ctx context.Context, p driver.Proposal) error {
	var text bytes.Buffer
	if err := errors.Join(p.JSON(ctx, &text), json.Unmarshal(text.Bytes(), &s.JSON)); err != nil {
		return err
	}
	delete(s.JSON, "timestamp")
	if attributes, ok := s.JSON["relevant_attributes"].([]any); ok { // a set, in random order
		slices.SortFunc(attributes, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	}
	return nil
}

func (f *cacheFixture) show(d *terraform.Driver) shownPlan {
	f.t.Helper()
	var shown shownPlan
	u := f.fresh()
	u.Reviewer = &shown
	plan, err := d.Plan(f.t.Context(), u)
	if err != nil {
		f.t.Fatal(err)
	}
	shown.Plan = driver.Plan{Text: plan.Text, Changes: plan.Changes, Warnings: plan.Warnings}
	return shown
}

// comparePlans plans natively and then with the cache, and checks that both plans are equal and contain the given texts.
func (f *cacheFixture) comparePlans(texts ...string) {
	f.t.Helper()
	want := f.show(f.native)
	if diff := cmp.Diff(want, f.show(f.cached)); diff != "" {
		f.t.Errorf("plans (-native +cached):\n%s", diff)
	}
	for _, text := range texts {
		if !strings.Contains(want.Plan.Text, text) {
			f.t.Errorf("the plan lacks %q:\n%s", text, want.Plan.Text)
		}
	}
}

// expectSettled checks with a native plan that the configuration is applied.
func (f *cacheFixture) expectSettled() {
	f.t.Helper()
	if drift, err := f.native.Verify(f.t.Context(), f.fresh()); err != nil || drift.Drifted {
		f.t.Errorf("want no changes after the apply, got %v:\n%s", err, drift.Text)
	}
}

// makePipe makes a file whose reader blocks until the test has opened and closed it.
func makePipe(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pipe")
	if err := exec.CommandContext(t.Context(), "mkfifo", path).Run(); err != nil {
		t.Fatal(err)
	}
	return path
}
