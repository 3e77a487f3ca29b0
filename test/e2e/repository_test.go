//go:build e2e

package e2e

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

const (
	projectRoot = "../.."
	// actionDir is where a workflow of the test repository finds the Action.
	actionDir = ".gitopsctr-action"
	// mainWorkflow is the workflow that init writes. The tests render it for dev alone.
	mainWorkflow = "gitopsctr.yml"
)

// newRepository makes the clone that a runner would have: testdata/repository with one of the project's own example
// workflows, committed on main and pushed to the remote. Its origin carries no credentials.
func newRepository(t *testing.T, r *remote, image string, workflows ...string) *gitDir {
	t.Helper()
	repo := &gitDir{path: filepath.Join(t.TempDir(), "shop")}
	if err := os.CopyFS(repo.path, os.DirFS("testdata/repository")); err != nil {
		t.Fatal(err)
	}
	repo.rewrite(t, "deployment", func(text string) string {
		return strings.ReplaceAll(text, "STATE_URL", r.url+"/state")
	})
	for _, name := range workflows {
		text := readFile(t, filepath.Join(projectRoot, "examples", "workflows", name))
		if name == mainWorkflow {
			data, err := workflowfile.Workflow{Branch: "main", Stages: [][]string{{"dev"}}, Leases: true}.YAML()
			if err != nil {
				t.Fatal(err)
			}
			text = string(data)
			repo.write(t, "deployment/environments/dev/environment.yaml", scaffold.Environment{Name: "dev", ChangeGate: "none", Reviewed: true}.YAML())
		}
		repo.write(t, filepath.Join(".github", "workflows", name), useLocalAction(t, name, text))
	}
	repo.write(t, filepath.Join(actionDir, "upload", "action.yml"), uploadStandIn)
	repo.write(t, filepath.Join(actionDir, "login", "action.yml"), loginStandIn)
	repo.write(t, filepath.Join(actionDir, "action.yml"),
		usePrebuiltImage(t, readFile(t, filepath.Join(projectRoot, "action.yml")), image))

	gittest.Clone(t, repo.path, r.repositoryURL())
	repo.commit(t, r, "Describe the shop")
	return repo
}

// commit records all files and pushes main, past the server.
func (g *gitDir) commit(t *testing.T, r *remote, message string) {
	t.Helper()
	gittest.Commit(t, g.path, message)
	g.git(t, "push", "--quiet", r.path, "main")
}

func (g *gitDir) write(t *testing.T, name, text string) {
	t.Helper()
	gittest.Write(t, filepath.Join(g.path, name), text)
}

// rewrite changes every file below a folder.
func (g *gitDir) rewrite(t *testing.T, folder string, change func(string) string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(g.path, folder), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(path, []byte(change(string(data))), 0o644)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// uploadStandIn replaces the artifact actions and actions/cache, which act cannot fetch offline. It lists the files.
const uploadStandIn = `
inputs:
  path: {description: directory}
runs:
  using: composite
  steps:
    - run: test ! -e '${{ inputs.path }}' || find '${{ inputs.path }}' -type f -size +0 -printf 'uploaded %f\n'
      shell: bash
`

// loginStandIn replaces aws-actions/configure-aws-credentials. The job has the credentials of the state store already.
const loginStandIn = `runs: {using: composite, steps: [{run: "true", shell: bash}]}`

// useLocalAction makes an example workflow use the Action of the test repository in place of the released one.
func useLocalAction(t *testing.T, name, workflow string) string {
	t.Helper()
	released := regexp.MustCompile(`uses: gitopsctr/gitopsctr@[\w.]+`)
	if !released.MatchString(workflow) {
		t.Fatalf("%s does not use gitopsctr/gitopsctr", name)
	}
	workflow = regexp.MustCompile(`uses: actions/(upload-artifact|download-artifact|cache)@[\w.]+`).ReplaceAllString(workflow, "uses: ./"+actionDir+"/upload")
	workflow = regexp.MustCompile(`uses: aws-actions/configure-aws-credentials@[\w.]+`).ReplaceAllString(workflow, "uses: ./"+actionDir+"/login")
	workflow = strings.ReplaceAll(workflow, "      deployment: false\n", "") // act does not know this key
	return released.ReplaceAllString(workflow, "uses: ./"+actionDir)
}

// usePrebuiltImage makes action.yml name an image, as a release does.
func usePrebuiltImage(t *testing.T, action, image string) string {
	t.Helper()
	line := regexp.MustCompile(`(?m)^( +image:).*$`)
	if n := len(line.FindAllString(action, -1)); n != 1 {
		t.Fatalf("action.yml has %d image lines, want 1", n)
	}
	return line.ReplaceAllString(action, "$1 docker://"+image)
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func absoluteRoot(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs(projectRoot)
	if err != nil {
		t.Fatal(err)
	}
	return root
}
