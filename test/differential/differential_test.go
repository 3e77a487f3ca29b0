// Package differential compares plans across Units with the plan that Terraform or OpenTofu makes for the same modules in one root.
//
//	go test ./test/differential -seeds 200 -timeout 0
package differential

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "the number of seeds; 0 is that of the level")
	program   = flag.String("gitopsctr", "", "path of the program to test (default: this build)")
)

// asProgram is the environment variable that makes the test binary run as gitopsctr.
const asProgram = "DIFFERENTIAL_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		hosttest.RunUnitsConcurrently()
		os.Exit(app.Run())
	}
	os.Exit(m.Run())
}

func TestUnitsPlanLikeOneRoot(t *testing.T) {
	hosttest.Long(t)
	tools := []string{hosttest.Tool(t, "tofu")}
	if path, err := exec.LookPath("terraform"); err == nil { // the test setup installs only OpenTofu
		tools = append(tools, path)
	}
	count := *seeds
	if count == 0 {
		count = hosttest.Sized[uint64](t, 0, 1, 3)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		tool := tools[seed%uint64(len(tools))]
		t.Run(fmt.Sprint(seed, "-", filepath.Base(tool)), func(t *testing.T) {
			t.Parallel()
			testGraph(t, newWorkspace(t, tool), newGraph(seed))
		})
	}
}

func testGraph(t *testing.T, w workspace, g *graph) {
	w.commit(g)
	w.must(w.gitopsctr("converge", "--yes"))
	w.must(w.run("root", w.tool, "init"))
	w.must(w.run("root", w.tool, "apply", "-auto-approve"))
	before := w.instances(g)

	t.Log(strings.Join(g.edit(), ", "))
	w.commit(g)
	want := w.rootActions()
	log := w.must(w.gitopsctr("plan", "--out", "../record.json", "--markdown", "../plan.md"))
	if diff := cmp.Diff(want, w.recordedActions()); diff != "" {
		t.Fatalf("actions (-one root +Units):\n%s\n%s", diff, log)
	}
	for _, unwanted := range []string{secretPrefix, "need approval", "last value"} {
		if text := log + w.read("plan.md"); strings.Contains(text, unwanted) {
			t.Fatalf("the plan contains %q:\n%s", unwanted, text)
		}
	}

	victim := pick(g, survivors(before, want))
	restore := w.taint(victim.unit, before[victim])
	log, err := w.gitopsctr("converge", "--yes", "--reviewed", "../record.json")
	if err == nil || !strings.Contains(log, "replace "+victim.address+": not in the reviewed plan") || w.instances(g)[victim] != before[victim] {
		t.Fatalf("the unreviewed replacement of %v was not blocked:\n%s", victim, log)
	}
	restore()

	w.must(w.gitopsctr("converge", "--yes", "--reviewed", "../record.json"))
	after := w.instances(g)
	for r, action := range want {
		if (after[r] == "") != (action == "delete") || action == "replace" && after[r] == before[r] {
			t.Errorf("%s %v was not applied", action, r)
		}
	}
}

// survivors returns the resources that the plan keeps, in the Units that it changes.
func survivors(existing, actions map[instance]string) []instance {
	changed := map[string]bool{}
	for r := range actions {
		changed[r.unit] = true
	}
	sorted := slices.SortedFunc(maps.Keys(existing), func(a, b instance) int { return strings.Compare(a.unit+a.address, b.unit+b.address) })
	return slices.DeleteFunc(sorted, func(r instance) bool { return !changed[r.unit] || actions[r] == "replace" || actions[r] == "delete" })
}
