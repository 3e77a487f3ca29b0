// Package workflows runs generated workflows job by job, without a forge: today's, and those of the last release. It also runs the steps
// that the manual shows. The projects and their simulated tools are those of test/releases.
//
// After a release, replace testdata/generated.yml with the file that its binary writes for the project of testdata/workflow.sh.
package workflows

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// current is the program under test, which TestMain puts on PATH.
const current = "gitopsctr"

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

// A lab is a bare remote, a clone of it, and the simulated infrastructure.
type lab struct {
	t   *testing.T
	dir string
	env []string
	// credentials holds the variables that the jobs of a GitHub environment get.
	credentials map[string][]string
	// inProcess runs the Action's steps in the test's process, to save the start of the program for each.
	inProcess bool
}

// gitConfig turns off automatic maintenance, which starts a process after each commit and fetch, and compression and fsync.
const gitConfig = `[core]
compression = 0
fsync = none
[user]
name = test
email = test@example.test
[init]
defaultBranch = main
[maintenance]
auto = false
`

// newLab returns a lab whose repositories are empty.
func newLab(t *testing.T) *lab {
	t.Helper()
	l := labWithoutFiles(t)
	writeFile(t, l.path(".gitconfig"), gitConfig)
	check(t, gittest.InitBare(l.path("remote")))
	l.shell(`set -e; cd ..; mkdir bin live saved tmp
		for tool in terraform deploy; do ln -s "$TESTDATA/$tool.sh" bin/$tool; done
		git clone --quiet --template= remote clone`)
	return l
}

func labWithoutFiles(t *testing.T) *lab {
	t.Helper()
	testdata, err := filepath.Abs("../releases/testdata")
	check(t, err)
	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, "clone"), 0o750))
	return &lab{t: t, dir: dir, env: []string{
		"PATH=" + filepath.Join(dir, "bin") + string(os.PathListSeparator) + os.Getenv("PATH"),
		"LAB=" + dir, "HOME=" + dir, "TMPDIR=" + filepath.Join(dir, "tmp"), "TESTDATA=" + testdata,
		"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "GORACE=atexit_sleep_ms=0", hosttest.LazyGC, hosttest.OneProcessor(),
	}}
}

// copy returns an independent lab in the same state.
func (l *lab) copy(t *testing.T) *lab {
	t.Helper()
	copied := labWithoutFiles(t)
	copied.shell(`cp -RP "$ORIGINAL/." "$LAB" && git remote set-url origin "$LAB/remote"`, "ORIGINAL="+l.dir)
	return copied
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

// runIn runs a command in a directory of the lab, without a terminal.
func (l *lab) runIn(dir string, env []string, program string, args ...string) (stdout, stderr string, code int) {
	l.t.Helper()
	var out, log strings.Builder
	c := exec.CommandContext(l.t.Context(), program, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = l.path(dir), slices.Concat(l.env, env), &out, &log
	if err := c.Run(); !errors.As(err, new(*exec.ExitError)) {
		check(l.t, err)
	}
	return out.String(), log.String(), c.ProcessState.ExitCode()
}

// output runs a command that must succeed in the clone, and returns its trimmed output.
func (l *lab) output(env []string, program string, args ...string) string {
	l.t.Helper()
	stdout, stderr, code := l.runIn("clone", env, program, args...)
	if code != 0 {
		l.t.Fatalf("%s %s: exit %d\n%s", program, strings.Join(args, " "), code, stderr)
	}
	return strings.TrimSpace(stdout)
}

func (l *lab) shell(script string, env ...string) string {
	l.t.Helper()
	return l.output(env, "sh", "-c", script)
}

func (l *lab) git(args ...string) string {
	l.t.Helper()
	return l.output(nil, "git", args...)
}

// play runs a script with the steps and checks of ../releases/testdata/steps.sh.
func (l *lab) play(script string, env ...string) {
	l.t.Helper()
	l.output(env, "sh", "-euc", `. "$TESTDATA/steps.sh"`+"\n"+script+"\n"+`test ! -s "$LAB/failures"`)
}

func readFile(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	check(t, err)
	return string(data)
}

func writeFile(t *testing.T, file, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(file), 0o750))
	check(t, os.WriteFile(file, []byte(text), 0o600))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
