package releases

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// alwaysReplayed is the scenario that tests the start of a project, for every release.
const alwaysReplayed = "released"

// needsReplay reports whether a release's recording of a scenario tests anything that the next release's does not.
func (s scenario) needsReplay(t *testing.T, release, project string) bool {
	t.Helper()
	next := nextRelease(release)
	if next == "" || s.name == alwaysReplayed {
		return true
	}
	// A script names a release to expect something else of it, through only_from or RECORDED_BY.
	expectationsDiffer := strings.Contains(s.after, release) || strings.Contains(s.after, next)
	return expectationsDiffer || !nextHasSameState(t, release, project+"/start", project+"/"+s.name)
}

// sectionsToReplay returns the calls and interfaces in a recording, without the calls that the next release's recording repeats: in
// the same state, with the same facts, and with no entry in differences.
func sectionsToReplay(t *testing.T, release, name string, differences *txtar.Archive) []txtar.File {
	t.Helper()
	sections := slices.DeleteFunc(readArchive(t, recordingFile(release, name)).Files, func(file txtar.File) bool {
		return !strings.HasPrefix(file.Name, callPrefix) && file.Name != "flags" && file.Name != "action.yml"
	})
	if !nextHasSameState(t, release, name) {
		return sections
	}
	next := nextRelease(release)
	nextRecording := readArchive(t, recordingFile(next, name))
	return slices.DeleteFunc(sections, func(file txtar.File) bool {
		key := "/" + name + " " + file.Name
		hasDifferences := section(differences, release+key) != "" || section(differences, next+key) != ""
		hasSameFacts := maskUnrepeatable(string(file.Data)) == maskUnrepeatable(section(nextRecording, file.Name))
		return hasSameFacts && !hasDifferences
	})
}

// nextHasSameState reports whether the next release recorded the same state, so that a replay of this release would repeat a test.
// names lists the recording last, after those with the history that it leaves out.
func nextHasSameState(t *testing.T, release string, names ...string) bool {
	t.Helper()
	next := nextRelease(release)
	if next == "" {
		return false
	}
	if _, err := os.Stat(recordingFile(next, names[len(names)-1])); err != nil {
		return false
	}
	return readState(t, release, names...).masked == readState(t, next, names...).masked
}

// nextRelease returns the release after one, or "" for the newest.
func nextRelease(release string) string {
	i := slices.Index(releases, release)
	if i < 0 || i == len(releases)-1 {
		return ""
	}
	return releases[i+1]
}

func recordingFile(release, name string) string {
	return filepath.Join("testdata", release, name+".txtar")
}
