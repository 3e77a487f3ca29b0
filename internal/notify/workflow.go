package notify

import (
	"bytes"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

var workflowName = regexp.MustCompile(`(?m)^name:[ \t]*["']?([^"'\n#]+)`)

// FindWorkflow returns the manual workflow that reports link to, or the zero value. inStages reports that the generated workflow runs this
// job and deploys the environment; its file is then preferred. Otherwise the result is the first of the manualWorkflows.
func (n Notifier) FindWorkflow(workspace string, inStages bool) (found markdown.Workflow) {
	for _, f := range manualWorkflows(workspace) {
		w := markdown.Workflow{Name: f.name, URL: n.workflowURL(f.name), Generated: inStages && f.isGenerated()}
		if m := workflowName.FindSubmatch(f.data); m != nil {
			w.Name = strings.TrimSpace(string(m[1]))
		}
		if w.Generated {
			w.Form, w.Dispatch = formIn(f.data), n.dispatchOf(f.name, f.data)
		}
		switch {
		case w.Generated && f.name == n.WorkflowFile:
			w.Form.StageJobs = stageJobsIn(f.data)
			return w
		case found.Name == "", w.Generated && !found.Generated:
			found = w
		}
	}
	return found
}

// HasGeneratedWorkflow reports whether a worktree has a workflow that init or create workflow wrote.
func HasGeneratedWorkflow(worktree string) bool {
	return slices.ContainsFunc(manualWorkflows(worktree), workflowFile.isGenerated)
}

// StagesOf returns the stages of the generated workflow in a worktree, or nil. Those of several such workflows follow each other.
func StagesOf(worktree string) (stages [][]string) {
	for _, f := range manualWorkflows(worktree) {
		var file struct{ Env map[string]string }
		if err := yaml.Unmarshal(f.data, &file); err == nil {
			stages = append(stages, dispatch.ParseStages(file.Env[dispatch.StagesVariable])...)
		}
	}
	return stages
}

type workflowFile struct {
	name string
	data []byte
}

func (f workflowFile) isGenerated() bool { return bytes.Contains(f.data, []byte("delete-removed")) }

// manualWorkflows returns the readable workflows of a worktree that contain the words workflow_dispatch and reapply.
func manualWorkflows(worktree string) []workflowFile {
	return slices.DeleteFunc(workflowsIn(worktree), func(f workflowFile) bool {
		return !bytes.Contains(f.data, []byte("workflow_dispatch")) || !bytes.Contains(f.data, []byte("reapply"))
	})
}

// workflowsIn returns the readable workflows of a worktree.
func workflowsIn(worktree string) []workflowFile {
	root, err := os.OpenRoot(worktree)
	if err != nil {
		return nil
	}
	defer func() { _ = root.Close() }() // it was only read from
	return workflowsOf(root.FS())
}

// workflowsOf returns the readable workflows among the files of a repository.
func workflowsOf(repository fs.FS) (found []workflowFile) {
	for _, dir := range []string{".github/workflows", ".gitea/workflows", ".forgejo/workflows"} {
		files, _ := fs.ReadDir(repository, dir) // it may be missing
		for _, f := range files {
			if data, err := fs.ReadFile(repository, path.Join(dir, f.Name())); err == nil {
				found = append(found, workflowFile{f.Name(), data})
			}
		}
	}
	return found
}

// formIn returns the form of a generated workflow. A file that cannot be parsed gives the zero Definition.
func formIn(workflow []byte) dispatch.Definition {
	var file struct {
		On struct {
			Dispatch struct {
				Inputs map[dispatch.Field]struct{ Options []string }
			} `yaml:"workflow_dispatch"`
		}
	}
	if err := yaml.Unmarshal(workflow, &file); err != nil {
		return dispatch.Definition{}
	}
	fields := file.On.Dispatch.Inputs
	_, hasStack := fields[dispatch.Stack]
	delivers := bytes.Contains(workflow, []byte("operation: deliver"))
	var operations []dispatch.Operation
	for _, name := range fields["operation"].Options {
		operations = append(operations, dispatch.Operation(name))
	}
	return dispatch.Definition{Operations: operations, Environments: fields["environment"].Options,
		HasStackField: hasStack, Unbound: delivers && !bytes.Contains(workflow, []byte(dispatch.BindsPreview))}
}

// workflowURL returns the page on which users start the workflow in a file, or "".
func (n Notifier) workflowURL(file string) string {
	if n.ServerURL == "" || n.Repository == "" {
		return ""
	}
	actions := n.ServerURL + "/" + n.Repository + "/actions"
	if n.isGitea() {
		return actions + "?workflow=" + url.QueryEscape(file)
	}
	return actions + "/workflows/" + url.PathEscape(file)
}

// isGitea reports whether the forge is Gitea or Forgejo.
func (n Notifier) isGitea() bool { return strings.HasSuffix(n.APIURL, "/api/v1") }

// jobsIn returns the jobs of a workflow, or nil if it cannot be parsed.
func jobsIn(workflow []byte) map[string]workflowJob {
	var file struct{ Jobs map[string]workflowJob }
	if err := yaml.Unmarshal(workflow, &file); err != nil {
		return nil
	}
	return file.Jobs
}

type workflowJob struct {
	Outputs map[string]string
	Steps   []struct{ With map[string]string }
}

// dispatchOf returns the arguments with which the GitHub CLI starts a generated workflow, or the zero value.
func (n Notifier) dispatchOf(file string, workflow []byte) markdown.Dispatch {
	server, err := url.Parse(n.ServerURL)
	if err != nil || server.Host == "" || n.Repository == "" || n.isGitea() {
		return markdown.Dispatch{}
	}
	for _, step := range jobsIn(workflow)["route"].Steps {
		if branch := step.With["source-branch"]; branch != "" && !strings.Contains(branch, "${{") {
			return markdown.Dispatch{File: file, Repository: strings.TrimPrefix(server.Host+"/"+n.Repository, "github.com/"), Branch: branch}
		}
	}
	return markdown.Dispatch{}
}

var startsStage = regexp.MustCompile(`outputs\.next == '(\d+)'\s+&& 'start'`)

// stageJobsIn returns dispatch.Definition.StageJobs.
func stageJobsIn(workflow []byte) map[string]string {
	jobs := map[string]string{}
	for name, value := range jobsIn(workflow)["route"].Outputs {
		if match := startsStage.FindStringSubmatch(value); match != nil {
			jobs[match[1]] = name
		}
	}
	return jobs
}
