// Package releases checks that the data of all releases opens whole, and that scripts for the last release keep working.
//
// testdata/RELEASE holds, for each state, the branches that a release wrote and the facts that it produced for a list of calls. The
// current program must produce at least the same facts, except those in testdata/differences.txtar. The last release has all calls, its
// flags and its Action interface. An older one keeps only the calls that read its stored data.
//
// The scenarios in testdata/scenarios go further: a release runs their first half, and the current program the second. A candidate, a plan
// or an approval code of the last release must pass. An older one may instead be refused, while nothing moves.
//
// The level full replays all recordings. The level long replays those of the newest release, and those in testdata/replayed.txt.
// TestReplayListIsComplete names the recordings that this list lacks.
//
// To record a release from its binary and its Git revision, add it to releases and run:
//
//	bash hack/test.sh --all ./test/releases -run 'TestReleases(InScenarios)?$' -record REVISION -binary /path/to/gitopsctr
//	bash hack/with-cluster.sh bash hack/test.sh --all ./test/releases -run TestCluster -record REVISION -binary /path/to/gitopsctr
//
// Add a scenario for each field that the release was the first to store. Then empty testdata/differences.txtar, and delete the previous
// release's recordings of candidates, plans and codes, unless TestReplayListIsComplete needs their shapes.
package releases

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var (
	record = flag.String("record", "", "Git revision of the release to record")
	binary = flag.String("binary", "", "absolute path of that release's binary")
)

// releases lists the released commits, oldest first.
var releases = []string{"fccebba", "3f76089", "c8cc895", "a7ca6196", "2b050b37", "be5e45c7", "d40b0358", "c46aba6c", "cce80a63", "d4b9fcee",
	"ad3deca8", "2b01358e", "d190eb57", "81caffd3", "cd6c0e60", "e82369cc", "248b7ee2", "2bf3de95", "8b0c5701", "a9ed7c53",
	"0d5f5c8f"}

// lastRelease is the only release whose interface is a promise.
var lastRelease = releases[len(releases)-1]

// releasesSince returns a release and all later ones.
func releasesSince(t *testing.T, first string) []string {
	t.Helper()
	i := slices.Index(releases, first)
	if i < 0 {
		t.Fatalf("%q is not a release", first)
	}
	return releases[i:]
}

// current is the program under test, which TestMain puts on PATH.
const current = "gitopsctr"

// callPrefix begins the name of a section with the facts of a call.
const callPrefix = "$ "

// interfaceRecording is the name of the recording with a release's flags and Action interface.
const interfaceRecording = "interface"

func TestMain(m *testing.M) {
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok { // testscript would shorten os.Args[0]
		os.Exit(code)
	}
	gittest.InstallShortcut()
	testscript.Main(m, map[string]func(){current: func() {
		hosttest.RunUnitsConcurrently()
		os.Exit(app.Run())
	}})
}

func TestReleases(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	if *record != "" {
		recordRelease(t, *record, *binary)
		keepStoredData(t, releases[len(releases)-2])
		return
	}
	differences := readArchive(t, "testdata/differences.txtar")
	var readFlags sync.Once // reading them runs the program for every command
	var flags []string
	for _, r := range selectedCalls(t) {
		t.Run(r.String(), func(t *testing.T) {
			t.Parallel()
			var restored *lab
			if r.hasSnapshot() {
				restored = restore(t, r.snapshot(t))
			}
			for _, recorded := range r.facts(t) {
				var got []string
				switch recorded.Name {
				case "flags":
					readFlags.Do(func() { flags = newLab(t).flags(current) })
					got = flags
				case "action.yml":
					got = actionInterface(t, readFile(t, "../../action.yml"))
				default:
					got = restored.copy(t).facts(current, strings.TrimPrefix(recorded.Name, callPrefix))
				}
				lost := slices.DeleteFunc(lines(string(recorded.Data)), func(fact string) bool { return slices.Contains(got, fact) })
				key := r.String() + " " + recorded.Name
				if diff := cmp.Diff(lines(section(differences, key)), lost, cmpopts.EquateEmpty()); diff != "" {
					t.Errorf("%s: recorded facts that no longer hold (-allowed +got):\n%s\ncurrent facts: %.1000s", key, diff, strings.Join(got, " | "))
				}
			}
		})
	}
}

// selectedCalls returns the recordings with facts that this run replays.
func selectedCalls(t *testing.T) (selected []recording) {
	t.Helper()
	for _, release := range releases {
		for _, r := range recordingsOf(t, release) {
			if r.hasFacts() && r.isSelected(t) {
				selected = append(selected, r)
			}
		}
	}
	return selected
}

func recordRelease(t *testing.T, release, program string) {
	t.Helper()
	entry := func(name string, facts []string) txtar.File {
		return txtar.File{Name: name, Data: []byte(strings.Join(facts, "\n"))}
	}
	l := newLab(t)
	recording{release, interfaceRecording}.writeFacts(t, []txtar.File{
		entry("flags", l.flags(program)),
		entry("action.yml", actionInterface(t, l.shell(`git -C "$TESTDATA" show `+release+":action.yml"))),
	})
	for _, state := range readArchive(t, "testdata/calls.txtar").Files {
		name, unsupported, _ := strings.Cut(state.Name, " not in ")
		if slices.Contains(strings.Fields(unsupported), release) {
			continue
		}
		l := newLab(t)
		l.shell(`sh "$TESTDATA/setup.sh" `+name, "RELEASE="+program)
		r := recording{release, name}
		r.writeSnapshot(t, l.snapshot())
		restored := restore(t, r.snapshot(t))
		var facts []txtar.File
		for _, call := range lines(string(state.Data)) {
			facts = append(facts, entry(callPrefix+call, restored.copy(t).facts(program, call)))
		}
		r.writeFacts(t, facts)
	}
}

// keepStoredData removes the facts of a release that is no longer the last, except those of the calls that read its stored data.
func keepStoredData(t *testing.T, release string) {
	t.Helper()
	readsData := regexp.MustCompile(`^\$ (get |status .*--output json)`)
	for _, r := range recordingsOf(t, release) {
		if !r.hasFacts() {
			continue
		}
		if kept := slices.DeleteFunc(r.facts(t), func(call txtar.File) bool { return !readsData.MatchString(call.Name) }); len(kept) > 0 {
			r.writeFacts(t, kept)
		} else {
			check(t, os.Remove(r.factsFile()))
		}
	}
}
