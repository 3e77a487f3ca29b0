package scaffold

import (
	"bytes"
	_ "embed" // the template
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/template"
)

// A Workflow is the CI workflow of a repository. It repeats its steps in every job, because Gitea 1.25 rejects YAML anchors across
// jobs.
type Workflow struct {
	// Branch is the branch that is deployed.
	Branch string
	// Stages group the environments in the order of deployment. An environment may appear in several.
	Stages [][]string
	// SelfHosted is true for GitHub Enterprise Server, Gitea and Forgejo.
	SelfHosted bool
}

//go:embed workflow.yml.tmpl
var workflowTemplate string

// YAML renders the workflow.
func (w Workflow) YAML() ([]byte, error) {
	t, err := template.New("workflow").Delims("<%", "%>").Funcs(template.FuncMap{"item": flowItem, "items": flowItems}).Parse(workflowTemplate)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	err = t.Execute(&text, workflowData{w})
	return text.Bytes(), err
}

// workflowData provides the values that the template reads.
type workflowData struct{ Workflow }

// Ref returns the branch's full name as a string literal of a workflow expression.
func (w workflowData) Ref() string {
	return "'refs/heads/" + strings.ReplaceAll(w.Branch, "'", "''") + "'"
}

// Environments lists each environment once, in the order of deployment.
func (w workflowData) Environments() (names []string) {
	for _, name := range slices.Concat(w.Stages...) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// A deployJob deploys one stage. Environment is a name, or an expression if the job has a Matrix.
type deployJob struct {
	ID, Needs, Environment string
	Matrix                 []string
}

// Jobs returns one job per stage, each of which needs the previous one.
func (w workflowData) Jobs() (jobs []deployJob) {
	previous := ""
	for i, stage := range w.Stages {
		job := deployJob{ID: "deploy-" + strings.ReplaceAll(stage[0], ".", "-"), Needs: previous, Environment: stage[0]}
		if len(stage) > 1 {
			job.Environment, job.Matrix = "${{ matrix.environment }}", stage
		}
		if len(stage) > 1 || slices.ContainsFunc(jobs, func(other deployJob) bool { return other.ID == job.ID }) {
			job.ID = fmt.Sprintf("stage-%d", i+1)
		}
		jobs, previous = append(jobs, job), job.ID
	}
	return jobs
}

// An uploadStep saves the recovery files as an artifact.
type uploadStep struct{ Name, Version, StateHome string }

// Upload returns the step for the forge. No workflow can serve both kinds: upload-artifact refuses other servers since v4, and
// github.com fails a job that mentions v3, even in a skipped step.
func (w workflowData) Upload(name string) uploadStep {
	if w.SelfHosted {
		return uploadStep{name, "v3.2.2", "${{ env.XDG_STATE_HOME }}"}
	}
	return uploadStep{name, "v7", "${{ runner.temp }}/_github_home/.local/state"}
}

// flowItem renders a string for use inside YAML brackets or braces.
func flowItem(s string) string {
	if strings.ContainsAny(s, "{}") {
		return strconv.Quote(s)
	}
	return scalar(s)
}

func flowItems(list []string) string {
	items := make([]string, len(list))
	for i, s := range list {
		items[i] = flowItem(s)
	}
	return strings.Join(items, ", ")
}
