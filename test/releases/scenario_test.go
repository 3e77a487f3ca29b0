package releases

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// projects lists the variants of testdata/project.sh, each with the first release that is recorded in it.
var projects = map[string]string{"head": "a7ca6196", "proven": "2b050b37", "independent": "d40b0358"}

// A scenario is a file in testdata/scenarios. It has a section for each field, and the scripts use the functions of
// testdata/steps.sh.
type scenario struct {
	name     string
	projects []string // the variants of testdata/project.sh in which it starts
	since    string   // the first release that is recorded in it; optional
	before   string   // the script that a release ran while it was recorded
	after    string   // the script that the current program runs
}

// TestReleasesInScenarios upgrades in the middle of a team's work, and checks which Units run afterwards and with which values.
//
// testdata/RELEASE/PROJECT/start.txtar is the state after testdata/project.sh. The file of each scenario beside it has only the
// later commits.
func TestReleasesInScenarios(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for project, first := range projects {
		for _, release := range releasesSince(t, first) {
			scenarios := selectedScenarios(t, release, project)
			if len(scenarios) == 0 {
				continue
			}
			t.Run(release+"/"+project, func(t *testing.T) {
				t.Parallel()
				runScenarios(t, release, project, scenarios)
			})
		}
	}
}

// selectedScenarios returns the scenarios in a project that this run replays or records for a release. An older release need not keep
// the recording of a candidate, a plan or a code, unless TestReplayListIsComplete names it.
func selectedScenarios(t *testing.T, release, project string) []scenario {
	t.Helper()
	return slices.DeleteFunc(readScenarios(t), func(s scenario) bool {
		coversRelease := s.since == "" || slices.Contains(releasesSince(t, s.since), release)
		r := s.recording(release, project)
		isDropped := release != lastRelease && !r.hasSnapshot()
		return !coversRelease || !slices.Contains(s.projects, project) || isDropped || !r.isSelected(t)
	})
}

func (s scenario) recording(release, project string) recording {
	return recording{release, project + "/" + s.name}
}

// runScenarios continues the recordings of a release in a project, or with -record writes them.
func runScenarios(t *testing.T, release, project string, scenarios []scenario) {
	t.Helper()
	// An existing start is kept, so that a new scenario can be recorded alone.
	if *record != "" && !startOf(release, project).hasSnapshot() {
		l := newLab(t)
		l.useRelease()
		l.play(`. "$TESTDATA/project.sh"`, "PROJECT="+project)
		startOf(release, project).writeSnapshot(t, l.snapshot())
	}
	start := startOf(release, project).snapshot(t)
	withStart := newLab(t)
	withStart.importBranches(start)
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			r := s.recording(release, project)
			if *record != "" {
				r.writeSnapshot(t, recordScenario(t, s, project, start))
				return
			}
			l := withStart.copy(t)
			l.load(r.snapshot(t))
			l.play(s.after, "PROJECT="+project, "RECORDED_BY="+release)
		})
	}
}

func recordScenario(t *testing.T, s scenario, project string, start *txtar.Archive) *txtar.Archive {
	t.Helper()
	l := restore(t, start)
	known := lines(l.git("rev-parse", "--all"))
	l.useRelease()
	l.play(s.before, "PROJECT="+project, "RECORDED_BY="+*record)
	snapshot := l.snapshot(known...)

	restored := restore(t, start, snapshot)
	restored.pushMarks()
	const listBranches = "git -C ../remote for-each-ref"
	if diff := cmp.Diff(l.shell(listBranches), restored.shell(listBranches)); diff != "" {
		t.Fatalf("the recording does not restore the branches (-want +got):\n%s", diff)
	}
	return snapshot
}

func readScenarios(t *testing.T) []scenario {
	t.Helper()
	files, err := filepath.Glob("testdata/scenarios/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("testdata has no scenarios: %v", err)
	}
	var scenarios []scenario
	for _, file := range files {
		archive := readArchive(t, file)
		s := scenario{
			name:     strings.TrimSuffix(filepath.Base(file), ".txtar"),
			projects: lines(section(archive, "projects")),
			since:    strings.TrimSpace(section(archive, "since")),
			before:   section(archive, "before"),
			after:    section(archive, "after"),
		}
		hasUnknownProject := slices.ContainsFunc(s.projects, func(project string) bool { return projects[project] == "" })
		if len(s.projects) == 0 || hasUnknownProject || s.after == "" {
			t.Fatalf("%s needs the section after, and known names in the section projects", file)
		}
		scenarios = append(scenarios, s)
	}
	return scenarios
}

// useRelease makes scripts run the binary that is being recorded.
func (l *lab) useRelease() {
	l.t.Helper()
	_, err := os.Stat(*binary) // with a broken link, the shell would find the current program
	check(l.t, err)
	check(l.t, os.Symlink(*binary, l.path("bin/"+current)))
}

// play runs a script with the functions of testdata/steps.sh. It reports all failed checks, and the log.
func (l *lab) play(script string, env ...string) {
	l.t.Helper()
	writeFile(l.t, l.path("effects"), "")
	writeFile(l.t, l.path("failures"), "")
	_, log, code := l.run(append(env, "LAST_RELEASE="+lastRelease), "sh", "-euc", `. "$TESTDATA/steps.sh"`+"\n"+script)
	if failures := readFile(l.t, l.path("failures")); code != 0 || failures != "" {
		l.t.Fatalf("exit %d\n%s\nlog:\n%s", code, failures, log)
	}
}
