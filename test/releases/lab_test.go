package releases

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A lab is a bare remote, a clone of it and the infrastructure that testdata/terraform.sh and testdata/deploy.sh simulate.
type lab struct {
	t   *testing.T
	dir string
	env []string
}

// gitConfig turns off automatic maintenance, which starts a process after each commit and fetch.
const gitConfig = `[user]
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
	for _, name := range []string{"bin", "clone", "live", "saved", "tmp"} {
		check(t, os.Mkdir(l.path(name), 0o750))
	}
	for _, tool := range []string{"terraform", "deploy"} {
		script, err := filepath.Abs("testdata/" + tool + ".sh")
		check(t, err)
		check(t, os.Symlink(script, l.path("bin/"+tool)))
	}
	check(t, gittest.InitBare(l.path("remote")))
	l.shell("cd .. && git clone --quiet --template= remote clone")
	return l
}

func labWithoutFiles(t *testing.T) *lab {
	t.Helper()
	testdata, err := filepath.Abs("testdata")
	check(t, err)
	dir := t.TempDir()
	return &lab{t: t, dir: dir, env: []string{
		"PATH=" + filepath.Join(dir, "bin") + string(os.PathListSeparator) + os.Getenv("PATH"),
		"LAB=" + dir, "HOME=" + dir, "TMPDIR=" + filepath.Join(dir, "tmp"), "TESTDATA=" + testdata,
		"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "GORACE=atexit_sleep_ms=0", hosttest.LazyGC,
	}}
}

// copy returns an independent lab in the same state. Unlike restore, it starts no process.
func (l *lab) copy(t *testing.T) *lab {
	t.Helper()
	copied := labWithoutFiles(t)
	check(t, os.CopyFS(copied.dir, os.DirFS(l.dir)))
	file := copied.path("clone/.git/config")
	config := readFile(t, file)
	if !strings.Contains(config, l.dir) {
		t.Fatalf("the clone's remote is not in %s:\n%s", l.dir, config)
	}
	writeFile(t, file, strings.ReplaceAll(config, l.dir, copied.dir))
	return copied
}

// snapshot records the remote's branches, the live values, the plan record and the files in saved. It leaves out the history of the
// known commits. A fast-export stream keeps the commit IDs and is readable in a diff.
func (l *lab) snapshot(known ...string) *txtar.Archive {
	l.t.Helper()
	branches := l.shell("git -C ../remote fast-export --reference-excluded-parents --all --not " + strings.Join(known, " "))
	snapshot := &txtar.Archive{Files: []txtar.File{
		{Name: "branches", Data: []byte(branches)},
		{Name: "live", Data: []byte(l.shell("cd ../live && grep -H . *"))},
		{Name: "plan.json", Data: []byte(l.shell("[ ! -f ../plan.json ] || cat ../plan.json"))},
	}}
	saved, err := os.ReadDir(l.path("saved"))
	check(l.t, err)
	for _, file := range saved {
		name := "saved/" + file.Name()
		snapshot.Files = append(snapshot.Files, txtar.File{Name: name, Data: []byte(readFile(l.t, l.path(name)))})
	}
	return snapshot
}

// restore builds a lab from a snapshot. The snapshots with the history that it leaves out come before it.
func restore(t *testing.T, snapshots ...*txtar.Archive) *lab {
	t.Helper()
	l := newLab(t)
	for i, snapshot := range snapshots {
		if i > 0 {
			l.shell("cd ../remote && git for-each-ref --format='delete %(refname)' | git update-ref --stdin")
		}
		writeFile(t, l.path("branches"), section(snapshot, "branches"))
		l.shell("git -C ../remote fast-import --quiet <../branches")
	}
	l.shell("git fetch --quiet --tags && git reset --quiet --hard origin/main")

	last := snapshots[len(snapshots)-1]
	for _, file := range last.Files {
		if file.Name == "plan.json" || strings.HasPrefix(file.Name, "saved/") {
			writeFile(t, l.path(file.Name), string(file.Data))
		}
	}
	for _, line := range lines(section(last, "live")) {
		state, value, _ := strings.Cut(line, ":")
		writeFile(t, l.path("live/"+state), value+"\n")
	}
	return l
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

// run runs a command in the clone, without a terminal.
func (l *lab) run(env []string, program string, args ...string) (stdout, stderr string, code int) {
	l.t.Helper()
	return l.runIn("clone", env, program, args...)
}

// runIn is like run in another directory of the lab.
func (l *lab) runIn(dir string, env []string, program string, args ...string) (stdout, stderr string, code int) {
	l.t.Helper()
	var out, log strings.Builder
	c := exec.CommandContext(l.t.Context(), program, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = l.path(dir), slices.Concat(l.env, env), &out, &log
	var exit *exec.ExitError
	if err := c.Run(); !errors.As(err, &exit) {
		check(l.t, err)
	}
	return out.String(), log.String(), c.ProcessState.ExitCode()
}

// shell runs a script that must succeed, and returns its output.
func (l *lab) shell(script string, env ...string) string {
	l.t.Helper()
	stdout, stderr, code := l.run(env, "sh", "-c", script)
	if code != 0 {
		l.t.Fatalf("%s: exit %d\n%s", script, code, stderr)
	}
	return stdout
}

// lines returns the lines of text that are neither empty nor comments.
func lines(text string) []string {
	return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

func section(archive *txtar.Archive, name string) string {
	for _, file := range archive.Files {
		if file.Name == name {
			return string(file.Data)
		}
	}
	return ""
}

func readArchive(t *testing.T, file string) *txtar.Archive {
	t.Helper()
	return txtar.Parse([]byte(readFile(t, file)))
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
