// Package pullrequests compares the checks of generated pull requests with their merges, on real Terraform, OpenTofu and Terragrunt.
// The truth is the result of the deployment, the IDs in the states, and the test's own record of the edits.
//
//	bash hack/test.sh --all ./test/pullrequests -seed 100 -seeds 30 -pulls 10
package pullrequests

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var (
	firstSeed   = flag.Uint64("seed", 1, "the first seed")
	seeds       = flag.Uint64("seeds", 0, "the number of seeds, each of which is a project (default: by level)")
	pulls       = flag.Uint64("pulls", 0, "the number of pull requests for each project (default: by level)")
	programFlag = flag.String("gitopsctr", "", "path of the program to test (default: this build)")
)

// TestMain runs as gitopsctr if the first argument is a command. The program starts itself in that way too, to render a chart.
func TestMain(m *testing.M) {
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok { // Terragrunt's calls may begin with a flag
		os.Exit(code)
	}
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		gittest.InstallShortcut()
		hosttest.RunUnitsConcurrently()
		os.Exit(app.Run())
	}
	os.Exit(m.Run())
}

func TestCheckPredictsTheMerge(t *testing.T) {
	hosttest.Long(t)
	tools := []string{hosttest.Tool(t, "tofu")}
	if path, err := exec.LookPath("terraform"); err == nil { // the test setup installs only OpenTofu
		tools = append(tools, path)
	}
	for i := range cmp.Or(*seeds, hosttest.Sized[uint64](t, 0, 4, 24)) { // four seeds have each way, each layout and each tool
		seed := *firstSeed + i
		s := setupOf(seed, tools)
		t.Run(fmt.Sprintf("%d-%s-%s-%s", seed, s.layout, s.way, filepath.Base(s.tool)), func(t *testing.T) {
			t.Parallel()
			count := hosttest.Sized[uint64](t, 0, 4, 12)
			if s.way == byTerragrunt {
				hosttest.Tool(t, "terragrunt")
				count /= 2 // each takes about twice as long
			}
			w := deploy(t, s)
			for number := range cmp.Or(*pulls, count) {
				t.Run(fmt.Sprint(number), func(t *testing.T) { testPullRequest(w.restored(t), rand.New(rand.NewPCG(seed, number+1))) })
			}
		})
	}
}

func testPullRequest(w workspace, random *rand.Rand) {
	p := newProject(w.setup)
	asked := p.edit(random)
	w.commit(p)
	check := w.plan()
	before := w.ids()
	merge := w.merge()
	after := w.ids()
	var lost []instance
	for r, id := range before {
		if after[r] != id {
			lost = append(lost, r)
		}
	}
	faults := slices.Concat(wrongVerdict(check, merge, asked), wrongLosses(check, asked, lost, merge.passed), wrongReasons(check, changesOf(w, p)))
	if len(faults) > 0 {
		w.t.Errorf("%s\nedits: %s; policy: %t\n%s\nthe merge:\n%s", strings.Join(faults, "\n"), strings.Join(asked.edits, "; "), w.policy, check.text, merge.text)
	}
}

var lacksKey = regexp.MustCompile("absent from the plan of|[Tt]he plan of `[^`]*db` lacks")

// wrongVerdict compares the colour of a check with the result of the merge. Two mistakes may pass, if the page says what it has not checked:
//   - While net changes, a lookup of db might still bring a key that its plan lacks.
//   - The error about a changed type might come from another input, which is unknown.
func wrongVerdict(check, merge run, asked request) []string {
	admitsKey := asked.twoLevels && lacksKey.MatchString(check.text)
	admitsType := asked.changesType && failedOnlyUnplanned(check, merge)
	if check.passed == merge.passed || (check.passed && (admitsKey || admitsType)) {
		return nil
	}
	return []string{fmt.Sprintf("the check passed: %t, and the merge: %t", check.passed, merge.passed)}
}

// failedOnlyUnplanned reports whether the merge has failed for some Units, and the check has called all of them not planned.
func failedOnlyUnplanned(check, merge run) (found bool) {
	for name, u := range merge.units {
		if u.Outcome != "failed" {
			continue
		}
		if check.units[name].Foresight.Certainty != "deferred" {
			return false
		}
		found = true
	}
	return found
}

// wrongLosses compares the losses that a check announces with those that were asked for, and with those of the merge. If db cannot be planned
// because it counts over a new unknown value, its outputs are unknown too, so its readers may announce losses that are not certain.
func wrongLosses(check run, asked request, lost []instance, deployed bool) (faults []string) {
	hidesDB := asked.countsInDB && check.units["db"].Foresight.Certainty == "deferred"
	announced := map[instance]bool{}
	for name, u := range check.units {
		for _, change := range u.Changes.Resources {
			if change.Action != "replace" && change.Action != "destroy" {
				continue
			}
			r := instance{name, change.Address}
			announced[r] = true
			certain := deployed && strings.HasPrefix(u.Foresight.Certainty, "exact")
			mayLose := asked.loses || (hidesDB && name != "net")
			if !mayLose || (certain && !slices.Contains(lost, r)) {
				faults = append(faults, fmt.Sprint("a false alarm about ", r))
			}
		}
	}
	for _, r := range lost {
		if check.passed && !announced[r] && !check.admitsGap(r.unit) {
			faults = append(faults, fmt.Sprint("a missed loss of ", r))
		}
	}
	return faults
}

// admitsGap reports whether the page says that a Unit's plan may lack replacements.
func (r run) admitsGap(unit string) bool {
	usesOldValues := regexp.MustCompile("The plan of [^.]*" + unit + "`[^.]* replacements may be missing")
	return r.units[unit].Foresight.Certainty == "deferred" || usesOldValues.MatchString(r.text)
}
