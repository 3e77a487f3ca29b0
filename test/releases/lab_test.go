package releases

import (
	"errors"
	"io/fs"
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
	for _, name := range []string{"bin", "clone", "live", "saved", "tmp"} {
		check(t, os.Mkdir(l.path(name), 0o750))
	}
	for _, tool := range []string{"terraform", "deploy"} {
		script, err := filepath.Abs("testdata/" + tool + ".sh")
		check(t, err)
		check(t, os.Symlink(script, l.path("bin/"+tool)))
	}
	check(t, gittest.InitBare(l.path("remote")))
	l.git("-C", "..", "clone", "--quiet", "--template=", "remote", "clone")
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
		"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "GORACE=atexit_sleep_ms=0", hosttest.LazyGC, hosttest.OneProcessor(),
	}}
}

// copy returns an independent lab in the same state. Unlike restore, it starts no process.
func (l *lab) copy(t *testing.T) *lab {
	t.Helper()
	copied := labWithoutFiles(t)
	check(t, copyFiles(l.dir, copied.dir))
	file := copied.path("clone/.git/config")
	config := readFile(t, file)
	if !strings.Contains(config, l.dir) {
		t.Fatalf("the clone's remote is not in %s:\n%s", l.dir, config)
	}
	writeFile(t, file, strings.ReplaceAll(config, l.dir, copied.dir))
	return copied
}

// copyFiles copies the content of a directory. Git's objects never change, so they become hard links.
func copyFiles(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		switch {
		case entry.IsDir():
			return os.Mkdir(target, 0o750)
		case entry.Type() == fs.ModeSymlink:
			destination, err := os.Readlink(source)
			return errors.Join(err, os.Symlink(destination, target))
		case strings.HasPrefix(name, "remote/objects/") || strings.HasPrefix(name, "clone/.git/objects/"):
			return os.Link(source, target)
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		data, err := os.ReadFile(source)
		return errors.Join(err, os.WriteFile(target, data, info.Mode()))
	})
}

// remoteRefs returns the name and the commit of each ref of the remote. It starts no process, and so cannot read packed refs.
func (l *lab) remoteRefs() (refs []string) {
	l.t.Helper()
	if _, err := os.Stat(l.path("remote/packed-refs")); err == nil {
		l.t.Fatal("the remote has packed refs")
	}
	check(l.t, fs.WalkDir(os.DirFS(l.path("remote")), "refs", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			refs = append(refs, name+" "+strings.TrimSpace(readFile(l.t, l.path("remote/"+name))))
		}
		return err
	}))
	return refs
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

// run runs a command in the clone, without a terminal.
func (l *lab) run(env []string, program string, args ...string) (stdout, stderr string, code int) {
	l.t.Helper()
	var out, log strings.Builder
	c := exec.CommandContext(l.t.Context(), program, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = l.path("clone"), slices.Concat(l.env, env), &out, &log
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

// git runs a Git command that must succeed, and returns its trimmed output.
func (l *lab) git(args ...string) string {
	l.t.Helper()
	stdout, stderr, code := l.run(nil, "git", args...)
	if code != 0 {
		l.t.Fatalf("git %s: exit %d\n%s", strings.Join(args, " "), code, stderr)
	}
	return strings.TrimSpace(stdout)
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
