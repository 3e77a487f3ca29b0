package hosttest

import (
	"fmt"
	"os"
	"slices"
)

// LevelVariable names the environment variable that selects the tests. It is unset, "long" or "full".
const LevelVariable = "GITOPSCTR_TESTS"

// A Level is a set of tests. Each level includes the ones before it.
type Level int

const (
	// LevelQuick is a plain go test.
	LevelQuick Level = iota
	// LevelLong is .ci/run. It includes every test of a guard.
	LevelLong
	// LevelFull is .ci/run --full.
	LevelFull
)

var levelNames = []string{LevelQuick: "", LevelLong: "long", LevelFull: "full"}

// A Test is the part of a Go test or of a script that can end it.
type Test interface {
	Skip(args ...any)
	Fatal(args ...any)
}

// Selected returns the level of this run. An unknown name fails the test, because a typo would otherwise skip the long tests.
func Selected(t Test) Level {
	name := os.Getenv(LevelVariable)
	level := slices.Index(levelNames, name)
	if level < 0 {
		t.Fatal(fmt.Sprintf("%s is %q; use long or full, or unset it", LevelVariable, name))
	}
	return Level(level)
}

// Long marks a test that takes more than a few seconds. A plain go test skips it, and .ci/run runs it.
func Long(t Test) { require(t, LevelLong) }

// Full marks a test that only .ci/run --full runs. It must not be the only test of a guard.
func Full(t Test) { require(t, LevelFull) }

func require(t Test, level Level) {
	if Selected(t) < level {
		t.Skip(fmt.Sprintf("set %s=%s to run this test", LevelVariable, levelNames[level]))
	}
}

// Sized returns the value for the level of this run, such as a number of seeds.
func Sized[T any](t Test, quick, long, full T) T {
	return []T{LevelQuick: quick, LevelLong: long, LevelFull: full}[Selected(t)]
}

// CompleteOnly reports whether this run leaves out the tests that pass with the light build. That build starts three times as fast,
// so .ci/run uses it for those tests, and then runs the rest of their package with the complete build.
func CompleteOnly() bool { return os.Getenv("GITOPSCTR_TEST_COMPLETE_ONLY") == "true" }

// AnyBuild marks a test that passes with the light build, in a package that has other tests too. See [CompleteOnly].
func AnyBuild(t Test) {
	if CompleteOnly() {
		t.Skip("runs with the light build")
	}
}
