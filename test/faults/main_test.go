// Package faults shows what happens to a run of the real program when something goes wrong around it: the remote loses
// requests, answers and half of a pack; the process is killed at any moment; many processes work at once. It refuses to
// know how the program works: it sees processes, a bare repository behind an HTTP server that can be told to fail, and the
// log of a stub in place of terraform. Its one idea is the comparison: whatever went wrong, in the end the refs hold what an
// undisturbed run leaves (specification, invariants).
//
// All tests are long. The level full runs more cases of each, and flags set the steps of the random tests:
//
//	GITOPSCTR_TESTS=full go test ./test/faults -run Soak -soak 800 -timeout 0 -v
//	GITOPSCTR_TESTS=full go test ./test/faults -run Chaos -chaos 1000 -timeout 0 -v
package faults

import (
	"flag"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
)

var binary = flag.String("gitopsctr", "gitopsctr", "the program to test; TestMain puts this build on PATH")

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"gitopsctr": func() { os.Exit(app.Run()) }})
}

// isFull reports whether a test runs all its cases.
func isFull(t *testing.T) bool { return hosttest.Selected(t) == hosttest.LevelFull }
