package incidents

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A world has the repository, the forge and the cloud of one project. Its directory has the remote and the team's clone.
type world struct {
	t *testing.T
	setup
	dir   string
	forge *forgetest.Server
	cloud cloud
}

// deploy returns the world of a deployed project.
func deploy(t *testing.T, s setup) *world {
	w := &world{t, s, t.TempDir(), forgetest.New(t), newCloud(t)}
	check(t, gittest.InitBare(w.remote()))
	gittest.Clone(t, w.clone(), "../remote")
	gittest.Write(t, filepath.Join(w.clone(), ".github", "CODEOWNERS"), "") // beside that directory, a new environment gets a policy
	for _, args := range [][]string{{"create", "project", "shop"}, {"create", "environment", "dev"}} {
		if output, err := w.command(w.clone(), t.TempDir(), args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, output)
		}
	}
	file := filepath.Join(w.clone(), "deployment", "environments", "dev", "environment.yaml")
	environment := strings.Replace(read(t, file), "  policy:\n", "  policy:\n    destroy: "+s.destroy+"\n", 1)
	if s.destroy == "" {
		environment, _, _ = strings.Cut(environment, "  policy:")
	}
	gittest.Write(t, file, environment)
	sha := w.commit(firstProject(s), "Start")
	w.push("main")
	if first := w.run(job{id: 1, attempt: 1, event: "push", sha: sha}, noFault); !first.passed {
		t.Fatalf("the first deployment failed:\n%s", first.log)
	}
	return w
}

func firstProject(s setup) project { return project{s, map[string]root{}} }

// fork returns an independent copy for another test.
func (w *world) fork(t *testing.T) *world {
	forked := &world{t, w.setup, t.TempDir(), forgetest.New(t), w.cloud.fork(t)}
	check(t, os.CopyFS(forked.dir, os.DirFS(w.dir)))
	return forked
}

func (w *world) remote() string { return filepath.Join(w.dir, "remote") }
func (w *world) clone() string  { return filepath.Join(w.dir, "clone") }
func (w *world) head() string   { return gittest.Run(w.t, w.clone(), "rev-parse", "HEAD") }

func (w *world) commit(p project, message string) (sha string) {
	check(w.t, os.RemoveAll(filepath.Join(w.clone(), unitsDir)))
	for name, text := range p.files() {
		gittest.Write(w.t, filepath.Join(w.clone(), name), text)
	}
	gittest.Commit(w.t, w.clone(), message)
	return w.head()
}

func (w *world) push(branch string) {
	gittest.Run(w.t, w.clone(), "push", "--quiet", "origin", "HEAD:refs/heads/"+branch)
}

// propose opens a pull request with the clone's last commit. The clone then has the squashed commit, whose push to main merges it.
func (w *world) propose(number int) (sha string) {
	head := w.head()
	w.push(fmt.Sprint("topic-", number))
	gittest.Run(w.t, w.clone(), "commit", "--quiet", "--amend", "--allow-empty", fmt.Sprintf("--message=Merge (#%d)", number))
	sha = w.head()
	w.forge.AddIssue(forgetest.Issue{Number: number, State: "closed", Head: "topic", HeadSHA: head, HeadFullName: forgetest.Repository,
		Base: "main", Merged: sha})
	return sha
}

// A job is one attempt of a workflow run.
type job struct {
	id, attempt int
	event       string
	// sha is the commit of the event, and before the head of main that it follows. pull is the number of the event's pull request, or 0.
	sha, before string
	pull        int
	// form has the entries of a manual run.
	form map[string]string
}

func (j job) String() string {
	return fmt.Sprintf("%s %d.%d of %.7s %v", j.event, j.id, j.attempt, j.sha, j.form)
}

func (j job) payload() string {
	repository := fmt.Sprintf(`{"full_name": %q, "default_branch": "main", "private": true}`, forgetest.Repository)
	if j.pull == 0 {
		return fmt.Sprintf(`{"repository": %s, "before": %q}`, repository, j.before)
	}
	return fmt.Sprintf(`{"repository": %s, "pull_request": {"number": %d, "state": "open", "head": {"ref": "topic", "sha": %q, "repo": %[1]s},
		"base": {"ref": "main", "sha": %[4]q, "repo": %[1]s}}}`, repository, j.pull, j.sha, j.before)
}

// A result is what a job leaves for its readers. A killed job has no summary.
type result struct {
	job
	passed       bool
	summary, log string
}

// run runs the workflow's step on a new machine with a shallow checkout.
func (w *world) run(j job, f fault) result {
	machine := w.t.TempDir()
	workspace, summary := filepath.Join(machine, "workspace"), filepath.Join(machine, "summary")
	gittest.Clone(w.t, workspace, "file://"+w.remote())
	gittest.Run(w.t, workspace, "fetch", "--quiet", "--depth=1", "origin", j.sha)
	gittest.Run(w.t, workspace, "checkout", "--quiet", j.sha)
	gittest.Write(w.t, summary, "")
	gittest.Write(w.t, filepath.Join(machine, "event"), j.payload())

	var log bytes.Buffer
	cmd := w.command(workspace, machine, "action")
	cmd.Env = append(cmd.Env, w.variables(j)...)
	cmd.Env = append(cmd.Env, "GITHUB_WORKSPACE="+workspace, "GITHUB_STEP_SUMMARY="+summary, "GITHUB_EVENT_PATH="+filepath.Join(machine, "event"))
	cmd.Stdout, cmd.Stderr = &log, &log
	w.setStatus(j, "in_progress")
	passed := w.await(cmd, machine, f)
	w.cloud.renewLogin()
	w.setStatus(j, "completed")

	recovery := filepath.Join(machine, ".local", "state", "gitopsctr", "recovery")
	if _, err := os.Stat(recovery); err == nil && !passed && f != killed {
		w.forge.AddArtifact(w.t, forgetest.Artifact{Run: j.id, Name: "gitopsctr-recovery-dev", Files: os.DirFS(recovery)})
	}
	return result{j, passed, read(w.t, summary), log.String()}
}

func (w *world) command(dir, home string, args ...string) *exec.Cmd {
	program, err := os.Executable()
	check(w.t, err)
	cmd := exec.CommandContext(w.t.Context(), cmp.Or(*programFlag, program), args...)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "TMPDIR=" + home, "RUNNER_TEMP=" + home, "GITOPSCTR_TERRAFORM=" + w.tool,
		"CLOUD=" + w.cloud.dir, "GIT_CONFIG_NOSYSTEM=1", "CHECKPOINT_DISABLE=1", hosttest.LazyGC, hosttest.OneProcessor(), "GORACE=atexit_sleep_ms=0"}
	return cmd
}

// variables returns the login, the facts and the inputs of a job. One Unit runs at a time, so that a seed decides which one a fault strikes.
func (w *world) variables(j job) []string {
	identity, ref := backendtest.Deployer, "refs/heads/main"
	if j.pull != 0 {
		identity, ref = backendtest.Reader, fmt.Sprintf("refs/pull/%d/merge", j.pull)
	}
	variables := append(w.cloud.backend.Env(identity), "GITHUB_ACTIONS=true", "GITHUB_ACTOR=ada", "GITHUB_REPOSITORY="+forgetest.Repository,
		"GITHUB_SERVER_URL="+w.forge.URL, "GITHUB_API_URL="+w.forge.URL, "GITHUB_EVENT_NAME="+j.event, "GITHUB_REF="+ref, "GITHUB_SHA="+j.sha,
		fmt.Sprint("GITHUB_RUN_ID=", j.id), fmt.Sprint("GITHUB_RUN_ATTEMPT=", j.attempt),
		"INPUT_GITHUB-TOKEN=token-of-the-job", "INPUT_ENVIRONMENT=dev", "INPUT_FAIL-ON=drift,stuck", "INPUT_LOCK-TIMEOUT=1s", "INPUT_MAX-PARALLEL=1")
	for name, value := range j.form {
		variables = append(variables, "INPUT_"+strings.ToUpper(name)+"="+value)
	}
	return variables
}

// setStatus makes the forge report a job as that of a hosted runner.
func (w *world) setStatus(j job, status string) {
	run := fmt.Sprint("actions/runs/", j.id)
	w.forge.Answer(run, fmt.Sprintf(`{"status": %q, "run_attempt": %d}`, status, j.attempt))
	w.forge.Answer(fmt.Sprint(run, "/attempts/", j.attempt, "/jobs"), `{"total_count": 1, "jobs": [{"runner_id": 1, "runner_group_name": "GitHub Actions"}]}`)
}

// await runs a step, and reports whether it has passed. It cancels or kills the step once its tool hangs in the cloud.
func (w *world) await(cmd *exec.Cmd, machine string, f fault) bool {
	running := filepath.Join(machine, "running")
	gittest.Write(w.t, running, "")
	defer func() { check(w.t, os.Remove(running)) }()
	cmd.Env = append(cmd.Env, "MACHINE="+machine, "FAULT="+string(f))
	check(w.t, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	caller, hangs := "", false
	hosttest.Await(w.t, "the end of a job, or its call to the cloud", func() bool {
		caller, _, hangs = strings.Cut(read(w.t, filepath.Join(machine, "callers")), "\n")
		return hangs || len(ended) > 0
	})
	switch {
	case hangs && f == cancelled:
		check(w.t, cmd.Process.Signal(os.Interrupt))
	case hangs: // it is to be killed
		pid, err := strconv.Atoi(caller)
		check(w.t, err)
		tool, err := os.FindProcess(pid)
		check(w.t, err)
		check(w.t, cmd.Process.Kill())
		_ = tool.Kill() // it may have ended with its parent
	}
	return <-ended == nil
}
