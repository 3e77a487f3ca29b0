package releases

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// replayList names the recordings of older releases that the level long replays.
const replayList = "testdata/replayed.txt"

// isSelected reports whether this run uses a recording. The level full replays all of them, and -record writes those of one release.
func (r recording) isSelected(t *testing.T) bool {
	t.Helper()
	if *record != "" {
		return r.release == *record
	}
	return hosttest.Selected(t) == hosttest.LevelFull || r.isListed(t)
}

// isListed reports whether the level long replays a recording.
func (r recording) isListed(t *testing.T) bool {
	t.Helper()
	return r.release == lastRelease || slices.Contains(lines(readFile(t, replayList)), r.String())
}

// selectedNamed returns the recordings with a name that this run replays.
func selectedNamed(t *testing.T, name string) (selected []recording) {
	t.Helper()
	for _, release := range releases {
		if r := (recording{release, name}); r.hasSnapshot() && r.isSelected(t) {
			selected = append(selected, r)
		}
	}
	if len(selected) == 0 {
		t.Fatalf("no recording is named %s", name)
	}
	return selected
}

// The level long replays something of each release, and each shape of data that any release has stored.
func TestReplayListIsComplete(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	scenarios := readScenarios(t)
	features := map[recording][]string{}
	var newestFirst, listed []recording
	for _, release := range slices.Backward(releases) {
		for _, r := range recordingsOf(t, release) {
			snapshot := &txtar.Archive{}
			if r.hasSnapshot() {
				snapshot = r.snapshot(t)
			}
			features[r] = slices.Concat(shapesOf(t, snapshot), r.reasonsToReplay(scenarios))
			newestFirst = append(newestFirst, r)
			if r.isListed(t) {
				listed = append(listed, r)
			}
		}
	}
	for _, name := range lines(readFile(t, replayList)) {
		if !slices.ContainsFunc(listed, func(r recording) bool { return r.String() == name }) {
			t.Errorf("%s has %s, which is not a recording", replayList, name)
		}
	}

	covered := map[string]bool{}
	cover := func(r recording) (added []string) {
		replayed := features[r]
		if start, ok := r.start(); ok {
			replayed = slices.Concat(replayed, features[start])
		}
		for _, feature := range replayed {
			if !covered[feature] {
				covered[feature], added = true, append(added, feature)
			}
		}
		return added
	}
	for _, r := range listed {
		if !r.isStart() {
			cover(r)
		}
	}
	for _, r := range slices.DeleteFunc(newestFirst, recording.isStart) {
		if missing := cover(r); len(missing) > 0 {
			t.Errorf("add %s to %s, for:\n%.2000s", r, replayList, strings.Join(missing, "\n"))
		}
	}
	t.Logf("%d of %d recordings cover %d features", len(listed), len(features), len(covered))
}

// reasonsToReplay returns what a recording tests apart from the shapes of its data.
func (r recording) reasonsToReplay(scenarios []scenario) (reasons []string) {
	if r.name == "converged" {
		reasons = append(reasons, "a state of "+r.release)
	}
	// A script names a release to expect something else of it, through only_from or RECORDED_BY.
	namesRelease := func(s scenario) bool { return s.name == path.Base(r.name) && strings.Contains(s.after, r.release) }
	if slices.ContainsFunc(scenarios, namesRelease) {
		reasons = append(reasons, "the expectations for "+r.String())
	}
	return reasons
}
