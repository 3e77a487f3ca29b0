// Package incidents plays overlapping troubles against a team's own workflow, on real OpenTofu and Terraform. The team then does only
// what the pages say, in the form of docs/guides/own-workflow.md or in a pull request, until a night is green. The truth is the test's own
// record of the commits, and the journal of a simulated cloud that the resources call.
//
//	bash hack/test.sh --all -tags light ./test/incidents -seed 100 -seeds 30
package incidents

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
)

var (
	firstSeed   = flag.Uint64("seed", 1, "the first seed")
	seeds       = flag.Uint64("seeds", 0, "the number of seeds, each of which is a history (default: by level)")
	programFlag = flag.String("gitopsctr", "", "path of the program to test (default: this build)")
)

// TestMain runs as gitopsctr if the first argument is a command.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		os.Exit(app.Run())
	}
	os.Exit(m.Run())
}

func TestPagesEndAnIncident(t *testing.T) {
	hosttest.Long(t)
	tools := []string{hosttest.Tool(t, "tofu")}
	if path, err := exec.LookPath("terraform"); err == nil { // the test setup installs only OpenTofu
		tools = append(tools, path)
	}
	deployed := map[setup]*world{}
	for i := range cmp.Or(*seeds, hosttest.Sized[uint64](t, 0, 2, 150)) {
		seed := *firstSeed + i
		s := setupOf(seed, tools)
		if deployed[s] == nil {
			deployed[s] = deploy(t, s)
		}
		start := deployed[s]
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			team := newTeam(start.fork(t), rand.New(rand.NewPCG(seed, 0)))
			team.suffer()
			team.recover()
			team.checkEnd()
		})
	}
}
