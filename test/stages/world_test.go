package stages

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestMain(m *testing.M) {
	gittest.InstallShortcut()
	testscript.Main(m, map[string]func(){"gitopsctr": func() {
		hosttest.RunUnitsConcurrently()
		os.Exit(app.Run())
	}})
}

var (
	// jobs are indexed by the output next.
	jobs     = []string{"route", "shared", "dev", "staging", "prod"}
	services = []string{"orders", "billing"}
)

// A world is the project pipeline of the script tests, with its remote and the files that its Units write.
type world struct {
	t                  *testing.T
	dir, clone, remote string
	// env has further variables for the jobs.
	env []string
	// log is the output of the last job, and page its summary.
	log  string
	page reporttest.Page
	// announced is the page of the last job about the next one.
	announced announcement
}

// newWorld returns the project with the further files of some archives in testdata.
func newWorld(t *testing.T, additions ...string) *world {
	t.Helper()
	w := &world{t: t, dir: t.TempDir(), clone: t.TempDir(), remote: gittest.Bare(t)}
	archives := []string{"../scripts/projects/pipeline.txtar"}
	for _, name := range additions {
		archives = append(archives, filepath.Join("testdata", name))
	}
	for _, archive := range archives {
		project, err := txtar.ParseFile(archive)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range project.Files {
			text := strings.NewReplacer("$STATE", w.dir, "$REMOTE_DIR", w.remote).Replace(string(f.Data))
			gittest.Write(t, filepath.Join(w.clone, f.Name), text)
		}
	}
	gittest.Clone(t, w.clone, w.remote)
	return w
}

// commit pushes a version of a service, and returns the commit.
func (w *world) commit(service, version string) string {
	gittest.Write(w.t, filepath.Join(w.clone, service, "version"), version+"\n")
	gittest.CommitAndPush(w.t, w.clone, service+" "+version)
	commit := gittest.Run(w.t, w.clone, "rev-parse", "HEAD")
	w.t.Logf("push %.7s: %s %s", commit, service, version)
	return commit
}

var (
	nextOutput = regexp.MustCompile(`(?m)^next=(\d)$`)
	annotation = regexp.MustCompile(`(?m)^::(error|warning).*`)
)

// job runs one job of a push or a manual run in a shallow checkout, and returns the index of the job that it starts, or 0.
func (w *world) job(commit, name string, form ...string) (next int, succeeded bool) {
	return w.checkJob(commit, name, form, func() (string, int) {
		c := w.command("sh", append([]string{"job", commit, name}, form...)...)
		c.Env = append(c.Env, w.env...)
		out, err := c.CombinedOutput()
		if !errors.As(err, new(*exec.ExitError)) {
			w.check(err)
		}
		return string(out), c.ProcessState.ExitCode()
	})
}

// checkJob runs a job, and compares its reports with the live state.
func (w *world) checkJob(commit, name string, form []string, run func() (log string, exit int)) (next int, succeeded bool) {
	before := w.deployments(name)
	asAnnounced := w.announced.job == w.identify(commit, name, form)
	log, exit := run()
	if exit != cli.ExitOK && exit != cli.ExitFailure {
		w.t.Fatalf("%s: exit %d\n%s", name, exit, log)
	}
	w.log, succeeded = log, exit == cli.ExitOK
	if match := nextOutput.FindStringSubmatch(w.read("output")); match != nil && succeeded {
		next, _ = strconv.Atoi(match[1]) // the pattern admits only a digit
	}
	w.t.Logf("  %.7s %s %v: exit %d, next %d %.200s", commit, name, form, exit, next, annotation.FindString(log))
	w.checkReports(name, before, succeeded)
	if asAnnounced {
		w.checkAnnouncement(w.announced.page, name, before)
	}
	w.announce(commit, form)
	return next, succeeded
}

// environ returns the variables of every command.
func (w *world) environ() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.dir, "TMPDIR=" + w.dir, "WORK=" + w.dir, "REMOTE=" + w.remote,
		"GOCOVERDIR=" + os.Getenv("GOCOVERDIR"), "CHECKPOINT_DISABLE=1", hosttest.LazyGC, hosttest.OneProcessor()}
}

// command returns a process that runs in the clone.
func (w *world) command(name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(w.t.Context(), name, args...)
	c.Dir, c.Env = w.clone, w.environ()
	return c
}

// execute runs gitopsctr in the clone with further variables. It uses the test's process, because starting the program is a large
// part of the cost of a command.
func (w *world) execute(env []string, args ...string) (stdout, stderr string, exit int) {
	var out, log strings.Builder
	exit = app.Execute(w.t.Context(), &cli.IO{In: strings.NewReader(""), Out: &out, Err: &log,
		Environ: slices.Concat(w.environ(), []string{"RUNNER_TEMP=" + w.dir}, env),
		Getwd:   func() (string, error) { return w.clone, nil }}, args)
	return out.String(), log.String(), exit
}

// cli runs a command of gitopsctr that must succeed, and returns its standard output.
func (w *world) cli(args ...string) string {
	stdout, stderr, exit := w.execute(nil, args...)
	if exit != cli.ExitOK {
		w.t.Fatalf("%v: exit %d\n%s", args, exit, stderr)
	}
	return stdout
}

func (w *world) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) read(file string) string {
	data, err := os.ReadFile(filepath.Join(w.dir, file))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		w.t.Fatal(err)
	}
	return string(data)
}

// deployed returns the versions that a service has had in an environment, oldest first.
func (w *world) deployed(environment, service string) []string {
	return strings.Fields(w.read(environment + "." + service))
}

// passed returns the versions whose smoke test has succeeded.
func (w *world) passed(environment, service string) []string {
	return strings.Fields(w.read(environment + "." + service + ".passed"))
}

func (w *world) live(environment, service string) string {
	return last(w.deployed(environment, service))
}

func last(versions []string) string {
	if len(versions) == 0 {
		return ""
	}
	return versions[len(versions)-1]
}
