package kube

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A repository is a project with the environment dev, deployed by the real program.
type repository struct {
	*cluster
	dir, remote string
	// ownProcess starts the program for each command, which is a third of a command's cost. Without it, the output lacks the lines
	// that a library writes to standard error.
	ownProcess bool
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	return repositoryOn(newCluster(t))
}

func repositoryOn(c *cluster) *repository {
	t := c.t
	t.Helper()
	r := &repository{cluster: c, dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
	for _, name := range []string{"gitopsctr.yaml", "deployment/environments/dev/environment.yaml"} {
		text, err := os.ReadFile("testdata/image-and-chart/" + name)
		check(t, err)
		r.write(name, string(text))
	}
	gittest.Clone(t, r.dir, r.remote)
	return r
}

func (r *repository) write(name, text string) {
	r.t.Helper()
	file := filepath.Join(r.dir, name)
	check(r.t, os.MkdirAll(filepath.Dir(file), 0o755))
	check(r.t, os.WriteFile(file, []byte(r.fill(text)), 0o644))
}

func unitFile(name string) string { return "deployment/environments/dev/units/" + name + ".yaml" }

func (r *repository) declare(name, materialize, delivery string) {
	r.write(unitFile(name), fmt.Sprintf("apiVersion: unit.gitopsctr.io/v1\nkind: KubernetesManifests\nmetadata: {name: %s}\n"+
		"spec: {source: {path: %[1]s}, materialize: %s, delivery: %s}\n", name, materialize, delivery))
}

// plain writes a Unit of plain manifests.
func (r *repository) plain(name, manifests, delivery string) {
	r.write(name+"/all.yaml", manifests)
	r.declare(name, "{type: plain}", delivery)
}

// chart writes a Unit for the release "shop" of a chart with one template.
func (r *repository) chart(name, template, values string) {
	r.write(name+"/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n")
	r.write(name+"/templates/all.yaml", template)
	r.declare(name, "{type: helm, releaseName: shop, namespace: NS, values: {"+values+"}}", delivery(""))
}

// drop removes a Unit's document, so that the next converge deletes the Unit.
func (r *repository) drop(name string) { check(r.t, os.Remove(filepath.Join(r.dir, unitFile(name)))) }

func (r *repository) push() {
	r.t.Helper()
	if strings.TrimSpace(gittest.Run(r.t, r.dir, "status", "--porcelain")) != "" {
		gittest.CommitAndPush(r.t, r.dir, "Change the Units")
	}
}

func (r *repository) converge(want int, flags ...string) string {
	r.t.Helper()
	r.push()
	return r.run(want, append([]string{"converge", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD", "--yes"}, flags...)...)
}

func (r *repository) preview(want int, flags ...string) string {
	r.t.Helper()
	r.push()
	return r.run(want, append([]string{"plan", "--environment", "dev", "--partition", "all", "--source-revision", "HEAD"}, flags...)...)
}

func (r *repository) desiredRevision() string {
	return strings.TrimSpace(gittest.Run(r.t, r.remote, "rev-parse", "gitopsctr/desired/dev"))
}

func (r *repository) rollBack(revision string) {
	r.t.Helper()
	r.run(0, "rollback", "--environment", "dev", "--to-desired-revision", revision, "--reason", "broken", "--yes")
	r.run(0, "converge", "--environment", "dev", "--authored=false", "--yes")
}

// run runs the program, checks its exit code and returns its output.
func (r *repository) run(want int, args ...string) string {
	r.t.Helper()
	return r.runWith(nil, want, args...)
}

// runWith is run with further environment variables.
func (r *repository) runWith(variables []string, want int, args ...string) string {
	r.t.Helper()
	out, got := r.execute(variables, args...)
	if got != want {
		r.t.Fatalf("gitopsctr %s: want exit code %d, got %d:\n%s", strings.Join(args, " "), want, got, out)
	}
	return out
}

// execute runs the program, and returns its output and exit code.
func (r *repository) execute(variables []string, args ...string) (output string, code int) {
	r.t.Helper()
	env := append(os.Environ(), "KUBECONFIG="+r.kubeconfig, "HOME="+r.t.TempDir(), "GITHUB_ACTIONS=", "NO_COLOR=1",
		"GITOPSCTR_GIT_AUTHOR_NAME=a", "GITOPSCTR_GIT_AUTHOR_EMAIL=a@example.test", hosttest.LazyGC, hosttest.OneProcessor())
	env = append(env, variables...)
	if !r.ownProcess && len(variables) == 0 { // libraries read the variables of the process
		var out transcript
		streams := &cli.IO{In: strings.NewReader(""), Out: &out, Err: &out, Environ: env, Getwd: func() (string, error) { return r.dir, nil }}
		code = app.Execute(r.t.Context(), streams, args)
		return out.String(), code
	}
	program, err := os.Executable()
	check(r.t, err)
	command := exec.CommandContext(r.t.Context(), program, args...)
	command.Dir, command.Env = r.dir, slices.Concat(env, []string{asProgram + "=1"})
	out, err := command.CombinedOutput()
	if code = command.ProcessState.ExitCode(); code < 0 {
		r.t.Fatalf("gitopsctr %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out), code
}

// hides checks that the output of commands has none of the secrets.
func (r *repository) hides(output string, secrets ...string) {
	r.t.Helper()
	if !r.ownProcess {
		r.t.Fatal("set ownProcess, because a library may write a secret to standard error")
	}
	r.lacks(output, secrets...)
}

// copyFiles copies a directory into the repository.
func (r *repository) copyFiles(from, to string) {
	r.t.Helper()
	check(r.t, os.CopyFS(filepath.Join(r.dir, to), os.DirFS(from)))
}

// shell runs a command line of helm and kubectl in the repository, and returns its output.
func (r *repository) shell(line string) string {
	r.t.Helper()
	command := exec.CommandContext(r.t.Context(), "sh", "-c", r.fill(line))
	command.Dir = r.dir
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "KUBECONFIG=" + r.kubeconfig, "HOME=" + filepath.Dir(r.kubeconfig),
		hosttest.LazyGC, hosttest.OneProcessor()}
	out, err := command.CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}
