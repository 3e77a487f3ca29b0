// Package pods tests KubernetesManifests and HelmRelease Units with pods that really run, on the node of hack/with-node.sh.
package pods

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// asProgram makes the test's own binary be gitopsctr.
const asProgram = "GITOPSCTR_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "1" {
		os.Exit(app.Main())
	}
	os.Exit(m.Run())
}

const (
	manifestsKind = "KubernetesManifests"
	releaseKind   = "HelmRelease"
	// generated is the policy of a new Environment.
	generated = "stableSeconds: 10, restarts: 4, logLines: 20"
)

// A namespace is a test's part of the cluster.
type namespace struct {
	t      *testing.T
	name   string
	config *rest.Config
	core   *coreclient.CoreV1Client
}

// nodeImage returns the archive of the node's image, or ends the test if there is no node.
func nodeImage(t *testing.T) string {
	hosttest.Full(t)
	archive := os.Getenv("GITOPSCTR_TEST_NODE_IMAGE")
	if archive == "" {
		hosttest.Missing(t, "no node; run the test through hack/suites/pods.sh")
	}
	return archive
}

func newNamespace(t *testing.T) *namespace {
	nodeImage(t)
	config, err := clientcmd.BuildConfigFromFlags("", hosttest.Kubeconfig(t))
	check(t, err)
	config.QPS = -1
	core, err := coreclient.NewForConfig(config)
	check(t, err)
	made, err := core.Namespaces().Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}, metav1.CreateOptions{})
	check(t, err)
	t.Cleanup(func() {
		check(t, core.Namespaces().Delete(context.WithoutCancel(t.Context()), made.Name, metav1.DeleteOptions{}))
	})
	return &namespace{t: t, name: made.Name, config: config, core: core}
}

// tool runs kubectl or helm in the namespace.
func (n *namespace) tool(name, stdin string, args ...string) string {
	n.t.Helper()
	command := exec.CommandContext(n.t.Context(), name, append(args, "--namespace", n.name)...)
	command.Stdin = strings.NewReader(n.fill(stdin))
	out, err := command.CombinedOutput()
	if err != nil {
		n.t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return string(out)
}

// fill replaces SHARED with a directory of the node, through which the pods of the namespace can signal to each other.
func (n *namespace) fill(text string) string {
	return strings.ReplaceAll(text, "SHARED", "/run/"+n.name)
}

// shared returns the path of a file that pods have in /shared.
func (n *namespace) shared(name string) string { return n.fill("SHARED/" + name) }

// awaitPod waits until a JSONPath template prints a text for a pod.
func (n *namespace) awaitPod(name, template, want string) {
	hosttest.Await(n.t, want+" in the pod "+name, func() bool {
		time.Sleep(time.Second) // each check starts a process
		return strings.Contains(n.tool("kubectl", "", "get", "pod", name, "--ignore-not-found", "--output", "jsonpath="+template), want)
	})
}

// A project is a repository with the Unit app of one kind. Its namespace is that of the environment dev.
type project struct {
	*namespace
	kind, dir, remote string
	// settings are further fields of the Unit's delivery, or of its spec if it is a HelmRelease.
	settings string
}

func newProject(t *testing.T, kind string) *project {
	p := &project{namespace: newNamespace(t), kind: kind, dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
	p.write("gitopsctr.yaml", "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: shop}\nspec: {effectLease: null}\n")
	gittest.Clone(t, p.dir, p.remote)
	return p
}

func forEachKind(t *testing.T, test func(*testing.T, *project)) {
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			test(t, newProject(t, kind))
		})
	}
}

func (p *project) write(name, text string) {
	file := filepath.Join(p.dir, name)
	check(p.t, os.MkdirAll(filepath.Dir(file), 0o755))
	check(p.t, os.WriteFile(file, []byte(p.fill(text)), 0o644))
}

// environment writes an Environment with further fields in its spec, and its Unit.
func (p *project) environment(name string, in *namespace, fields string) {
	dir := "deployment/environments/" + name
	p.write(dir+"/environment.yaml", fmt.Sprintf("apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: %s}\nspec: {changeGate: none, %s}\n", name, fields))
	spec := "materialize: {type: plain}, delivery: {mode: direct, kubeContext: admin, prune: true, namespace: " + in.name + ", " + p.settings + "}"
	if p.kind == releaseKind {
		spec = "releaseName: app, cluster: {kubeContext: admin}, namespace: " + in.name + ", " + p.settings
	}
	p.write(dir+"/units/app.yaml", fmt.Sprintf("apiVersion: unit.gitopsctr.io/v1\nkind: %s\nmetadata: {name: app}\nspec: {source: {path: app}, %s}\n", p.kind, spec))
}

// deploy pushes manifests and converges dev.
func (p *project) deploy(want int, manifests string) string {
	p.t.Helper()
	p.write("app/templates/all.yaml", manifests)
	if p.kind == releaseKind {
		p.write("app/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n")
	}
	gittest.Commit(p.t, p.dir, "Change the application")
	gittest.Run(p.t, p.dir, "push", "--quiet", "origin", "HEAD:refs/heads/main")
	return p.run(want, "converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes")
}

// run runs the program and checks its exit code. It returns the output, with the elapsed time before each line.
func (p *project) run(want int, args ...string) string {
	p.t.Helper()
	program, err := os.Executable()
	check(p.t, err)
	command := exec.CommandContext(p.t.Context(), program, args...)
	command.Dir = p.dir
	command.Env = append(os.Environ(), asProgram+"=1", "HOME="+p.t.TempDir(), "GITHUB_ACTIONS=", "GITHUB_EVENT_PATH=", "CI_PROJECT_VISIBILITY=",
		"NO_COLOR=1", "GITOPSCTR_GIT_AUTHOR_NAME=a", "GITOPSCTR_GIT_AUTHOR_EMAIL=a@example.test")
	pipe, err := command.StdoutPipe()
	check(p.t, err)
	command.Stderr = command.Stdout
	start := time.Now()
	check(p.t, command.Start())
	var out strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		fmt.Fprintf(&out, "%3.0fs %s\n", time.Since(start).Seconds(), lines.Text())
	}
	err = command.Wait()
	p.t.Logf("gitopsctr %s\n%s", strings.Join(args, " "), &out)
	if command.ProcessState.ExitCode() != want {
		p.t.Fatalf("want exit code %d, got %v", want, err)
	}
	return out.String()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// expect checks that a text has each of the wanted parts, and none of those that begin with "!".
func expect(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if part, unwanted := strings.CutPrefix(want, "!"); strings.Contains(text, part) == unwanted {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}
